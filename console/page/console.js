/* Built by make fix-console. Contains Preact (MIT). */
var T,Dt,uo,ie,ut,ze,Ht,He,Ut,pt,mt,Wt,$e=Symbol.for("pv"),Ve={},Ke=[],mo=/^m(i|n|o|s|text|space)$/,Gt=Array.isArray,zt=Ke.
slice,be=Object.assign;function ge(e){e&&e.parentNode&&e.remove()}function Ue(e,t,n,s,r){var i={type:e,props:t,key:n,ref:s,__k:null,__:null,__b:0,__e:null,__c:null,constructor:$e,__v:r||
++Dt,__i:-1,__u:0};return!r&&T.vnode&&T.vnode(i),i}function p(e){return e.children}function We(e,t){this.props=e,this.context=t,this.__g=0}function ye(e,t){if(t!=null){for(var n;t<
e.__k.length;t++)if((n=e.__k[t])&&n.__e)return n.__e;if(typeof e.type!="function"||e.props.__P)return null}return e.__&&
ye(e.__,e.__i+1)}function ft(e){(8&e.__g||(e.__g|=8,ie.push(e),ze++))&&ut==T.debounceRendering||((ut=T.debounceRendering)||
queueMicrotask)(Vt)}function Vt(){try{for(var e,t,n,s,r,i,a,l=1;ie.length;)if(T.__k&&T.__k(),ie.length>l&&ie.sort(Ht),e=
ie.shift(),l=ie.length,e&&8&e.__g&&(r=e.__P)&&(s=(t=e.__v).__e,i=[],a=[],(n=be({constructor:$e},t)).__v=t.__v+1,T.vnode&&
T.vnode(n),_t(r,n,t,e.__n,r.namespaceURI,32&t.__u?[s]:null,i,s||ye(t),32&t.__u,a),n.__v=t.__v,n.__.__k[n.__i]=n,Zt(i,n,a),
t.__=t.__e=null,n.__e!=s))for(;(n=n.__)&&n.__c&&!n.props.__P;)n.__e=null,n.__k.some(function(u){return u&&(n.__e=u.__e)})}finally{
(ze=ie.length)&&(ut||queueMicrotask)(Vt)}}function Kt(e,t,n,s,r,i,a,l,u,d,m){var _,f,c,h,N,k,A,x=s.__k||Ke;for(Gt(t)||(t=
[t]),u=fo(n,t,x,u,k=t.length),_=0;_<k;_++)(c=n.__k[_])!=null&&(f=~c.__i&&x[c.__i]||Ve,c.__i=_,A=_t(e,c,f,r,i,a,l,u,d,m),
h=c.__e,(f.ref!=c.ref||8&f.__u)&&(f.ref&&ht(f.ref,null,c,f),c.ref&&m.push(c.ref,c.__c||h,c)),N=N||h,!(4&c.__u)||c.__v&&u&&
u==f.__e&&typeof c.type=="function"?typeof c.type=="function"&&A!==void 0?u=A:h&&(u=h.nextSibling):u=Jt(c,u,e,!f.__v),f.
__&&(f.__=f.__e=null),c.__u&=-21);return n.__e=N,u}function fo(e,t,n,s,r){var i,a,l,u,d,m,_,f,c,h=n.length,N=h,k=0,A=0,x=e.
__k=Array(r);for(i=0;i<r;i++)(a=t[i])!=null&&typeof a!="boolean"&&typeof a!="function"?(typeof a!="object"||a.constructor===
String?a=x[i]=Ue(null,a):Gt(a)?a=x[i]=Ue(p,{children:a}):a.constructor===$e&&a.__b?a=x[i]=Ue(a.type,a.props,a.key,a.ref,
a.__v):x[i]=a,u=i+k,a.__=e,a.__b=e.__b+1,l=null,~(d=a.__i=po(a,n,u,N))&&(N--,(l=n[d])&&(l.__u|=2)),l&&l.__v?(a.__u|=16,d==
u-1?k--:d==u+1?k++:d!=u&&(d>u?k--:k++,A=1)):(~d||(r>h?k--:r<h&&k++),typeof a.type!="function"&&(a.__u|=4))):x[i]=null;if(A){
for(m=[],_=[],i=0;i<r;i++)if((a=x[i])&&16&a.__u){for(k=0,f=m.length;k<f;)m[c=k+f>>1]<a.__i?k=c+1:f=c;m[k]=a.__i,_[i]=k+1}
for(k=m.length;i--;)_[i]&&(_[i]==k?k--:x[i].__u|=4)}if(N)for(i=0;i<h;i++)!(l=n[i])||2&l.__u||(l.__e==s&&(s=ye(l)),gt(l,l));
return s}function Jt(e,t,n,s){var r,i,a,l,u;if(typeof e.type=="function"){if(e.props.__P)return t;if(r=e.__k)for(i=0;i<r.
length;i++)(a=r[i])&&(a.__=e,t=Jt(a,t,n,!1));return t}for(t&&!t.parentNode&&(t=ye(e))&&!t.parentNode&&(t=null),l=e.__e,u=
t;u&&u.nodeType==8;)u=u.nextSibling;for(l!=u&&(!s&&n.moveBefore&&l.parentNode?n.moveBefore(l,t):n.insertBefore(l,t||null)),
t=l;(t=t&&t.nextSibling)&&t.nodeType==8&&!t.data.startsWith("$s"););return t}function po(e,t,n,s){var r,i=e.key,a=e.type,l=t[n],u=l&&!(2&l.__u);if(l===null&&i==null||u&&i==l.key&&a==l.type)return n;
if(s>(u?1:0)){for(r=n-1;r>=0;r--)if((l=t[r])&&!(2&l.__u)&&i==l.key&&a==l.type)return r;for(r=n+1;r<t.length;r++)if((l=t[r])&&
!(2&l.__u)&&i==l.key&&a==l.type)return r}return-1}function Ft(e,t,n){n==null&&(n=""),t[0]=="-"?e.setProperty(t,n):e[t]=n}
function De(e,t,n,s,r){var i,a;if(t=="style")if(typeof n=="string")e.style.cssText=n;else{if(typeof s=="string"&&(e.style.
cssText=s=""),s)for(t in s)n&&t in n||Ft(e.style,t);if(n)for(t in n)s&&n[t]===s[t]||Ft(e.style,t,n[t])}else if(t[0]=="o"&&
t[1]=="n")typeof n!="function"&&(n=null),(e.__e||(e.__e={}))[t]=n,n&&typeof s=="function"||(a=mt[t]||(mt[t]=_o(t)),(e.__a||
(e.__a={}))[t]=pt,i=t!=(t=t.replace(Ut,"$1")),(t=t.slice(2))[0]<"a"&&(t=t.toLowerCase()),n?e.addEventListener(t,a,i):e.removeEventListener(
t,a,i));else{if(r=="http://www.w3.org/2000/svg")t=t.replace(/xlink(H|:h)/,"h").replace(/sName$/,"s");else if(t!="width"&&
t!="height"&&t!="href"&&t!="list"&&t!="form"&&t!="tabIndex"&&t!="download"&&t!="rowSpan"&&t!="colSpan"&&t!="role"&&t!="p\
opover"&&t in e)try{return void(e[t]=n??"")}catch{}if(typeof n=="function")return;n==null||n===!1&&t[4]!="-"?e.removeAttribute(
t):e.setAttribute(t,t=="popover"&&n==1?"":n)}}function _o(e){return function(t){var n=this.__e;if(n){if(n=n[e],t[He]==null)
t[He]=pt++;else if(t[He]<this.__a[e])return;return n(T.event?T.event(t):t)}}}function _t(e,t,n,s,r,i,a,l,u,d){var m,_,f,
c,h,N,k,A,x,B,M,dt,Lt,Ot,_e,Bt,re,he,te=t.type;if(t.constructor!==$e)return null;128&n.__u&&(u=32&n.__u,m=n.__c.__z)&&(t.
__u|=u,_=i=[],m.nodeType==8?l=Ge(m,i):i.push(m),l=i[0]||l),(m=T.__b)&&m(t);e:if(typeof te=="function"){f=a.length;try{if(A=
t.props,x=(m=te.prototype)&&m.render,B=(m=te.contextType)&&s[m.__c],M=m?B?B.props.value:m.__:s,(c=n.__c)?(t.__c=c,2&c.__g&&
(c.__g|=1)):(x?t.__c=c=new te(A,M):(t.__c=c=new We(A,M),c.constructor=te,c.render=go),B&&B.sub(c),c.state||(c.state={}),
c.__n=s,c.__g|=8,c.__h=[],c.__k=[]),x&&(c.__s||(c.__s=c.state),te.getDerivedStateFromProps&&(c.__s==c.state&&(c.__s=be({},
c.__s)),be(c.__s,te.getDerivedStateFromProps(A,c.__s)))),h=c.props,N=c.state,c.__v=t,n.__c){if(A!==h&&x&&!te.getDerivedStateFromProps&&
c.componentWillReceiveProps&&c.componentWillReceiveProps(A,M),t.__v==n.__v&&!(8&c.__g)||!(4&c.__g)&&c.shouldComponentUpdate&&
c.shouldComponentUpdate(A,c.__s,M)===!1){t.__v!=n.__v&&(c.props=A,c.state=c.__s,c.__g&=-9),t.__e=n.__e,t.__k=n.__k,t.__k.
some(function(J){J&&(J.__=t)}),Ke.push.apply(c.__h,c.__k),c.__k=[],c.__h.length&&a.push(c),l=ye(n);break e}c.componentWillUpdate&&
c.componentWillUpdate(A,c.__s,M),x&&c.componentDidUpdate&&c.__h.push(function(){c.componentDidUpdate(h,N,k)})}else x&&!te.
getDerivedStateFromProps&&c.componentWillMount&&c.componentWillMount(),x&&c.componentDidMount&&c.__h.push(c.componentDidMount);
c.context=M,c.props=A,c.__P=e,c.__g&=-5,dt=T.__r,Lt=x?1:25;do c.__g&=-9,dt&&dt(t),m=c.render(c.props,c.state=c.__s,c.context);while(8&
c.__g&&--Lt);x&&(Ke.push.apply(c.__h,c.__k),c.__k=[]),c.state=c.__s,c.getChildContext&&(s=be({},s,c.getChildContext())),
x&&n.__c&&c.getSnapshotBeforeUpdate&&(k=c.getSnapshotBeforeUpdate(h,N)),Ot=m&&m.type===p&&m.key==null?m.props.children:m,
A.__P&&(m=l,r=(e=A.__P).namespaceURI,u=i=null,n.props&&n.props.__P!=e&&(n.__k.some(function(J){J&&gt(J,J)}),n.__k=null),
l=n.__k&&ye(n,0)),l=Kt(e,Ot,t,n,s,r,i,a,l,u,d),A.__P&&(t.__e=null,l=m),t.__u&=-161,_&&_.some(ge),c.__h.length&&a.push(c),
1&c.__g&&(c.__g&=-4)}catch(J){if(a.length=f,t.__v=null,u||i)if(J&&J.then){if(t.__u|=128|u,i){for(~(re=i.indexOf(l||void 0))||
(re=i.length);(he=i[re-1])&&he.nodeType==8;)re--;for(;re<i.length;re++)if(he=i[re])if(i[re]=null,_e){if(he==Bt)break}else{
if(he.nodeType!=8)break;he.data.startsWith("$s")&&(Bt=Ge(_e=he))}}if(!_e){for(;l&&l.nodeType==8&&l.nextSibling;)l=l.nextSibling;
_e=l}(m=Ge(_e=t.__c.__z||(t.__c.__z=_e)))?(t.__e=_e,l=m):t.__e=l,l=l&&l.nextSibling}else i&&i.some(ge);else t.__e=n.__e;
t.__k||(t.__k=n.__k||[]),t.__k.some(function(jt){jt&&(jt.__=t)}),J&&J.then||Yt(t),(m=n.__c)&&m.__v!=t&&((t.__c=m).__v=t),
T.__e(J,t,n)}}else l=t.__e=ho(n.__e,t,n,s,r,i,a,u,d,e);return(m=T.diffed)&&m(t),l}function Ge(e,t){if(e&&e.nodeType==8&&
e.data.startsWith("$s"))for(var n=1;e=e.nextSibling;){if(e.nodeType==8){if(e.data.startsWith("$s"))n++;else if(e.data.startsWith(
"/$s")&&!--n)return e}t&&t.push(e)}}function Yt(e){e&&(e.__c&&(e.__c.__g|=4),e.__k&&e.__k.some(Yt))}function Zt(e,t,n){for(var s=0;s<
n.length;)ht(n[s++],n[s++],n[s++]);T.__c&&T.__c(t,e),e.some(function(r){try{e=r.__h,r.__h=[],e.some(function(i){i.call(r)})}catch(i){
T.__e(i,r.__v)}})}function ho(e,t,n,s,r,i,a,l,u,d){var m,_,f,c,h,N,k,A,x=n.props||Ve,B=t.props,M=t.type;if(M=="svg"?r="h\
ttp://www.w3.org/2000/svg":M=="math"?r="http://www.w3.org/1998/Math/MathML":r||(r="http://www.w3.org/1999/xhtml"),i){for(m=
0;m<i.length;m++)if((h=i[m])&&(M?h.localName==M:h.nodeType==3)){e=h,i[m]=null;break}}if(!e){if(A=d.ownerDocument||document,
!M)return A.createTextNode(B);e=A.createElementNS(r,M,B.is?B:d),l&&(T.__m&&T.__m(t,i),l=!1),i=null}if(M){if(d=M=="templa\
te"&&e.content||e,i=M=="textarea"&&B.defaultValue!=null?null:i&&zt.call(d.childNodes),!l&&i)for(x={},m=0;m<e.attributes.
length;m++)x[(h=e.attributes[m]).name]=h.value;for(m in x)h=x[m],m=="dangerouslySetInnerHTML"?f=h:m=="children"||m in B||
m=="value"&&"defaultValue"in B||m=="checked"&&"defaultChecked"in B||De(e,m,null,h,r);for(m in B)h=B[m],m=="children"?c=h:
m=="dangerouslySetInnerHTML"?_=h:m=="value"?N=h:m=="checked"?k=h:l&&typeof h!="function"||x[m]===h||De(e,m,h,x[m],r);_?(l||
f&&(_.__html==f.__html||_.__html==e.innerHTML)||(e.innerHTML=_.__html),t.__k=[]):(f&&(e.textContent=""),(M=="foreignObje\
ct"||r=="http://www.w3.org/1998/Math/MathML"&&mo.test(M))&&(r="http://www.w3.org/1999/xhtml"),Kt(d,c,t,n,s,r,i,a,i?i[0]:
n.__k&&ye(n,0),l,u),i&&i.some(ge)),l&&M!="textarea"||(m="value",M=="progress"&&N==null?e.removeAttribute(m):N==null||N===
e[m]&&(M!="progress"||N)||De(e,m,N,x[m],r),m="checked",k!=null&&k!=e[m]&&De(e,m,k,x[m],r))}else x===B||l&&e.data==B||(e.
data=B);return e}function ht(e,t,n,s){try{typeof e=="function"?t?t.__x=e(t)||1:s&&(s=s.__c||s.__e)&&(t=s.__x)&&(s.__x=null,
typeof t=="function"?t():e(null)):e.current=t}catch(r){T.__e(r,n)}}function gt(e,t,n){var s,r,i,a;if(T.unmount&&T.unmount(
e),!(s=e.ref)||s.current&&s.current!=e.__e||ht(s,null,t,e),s=e.__c){if(s.componentWillUnmount)try{s.componentWillUnmount()}catch(l){
T.__e(l,t)}s.__P=s.__n=null}if(s=e.__k)for(a=0;a<s.length;a++)s[a]&&gt(s[a],t,typeof e.type!="function"||n&&!e.props.__P);
n||((s=e.__c)&&(s=s.__z)&&(r=Ge(s,i=[]))&&(s==e.__e&&i.some(ge),ge(r),ge(s)),ge(e.__e)),e.__e=e.__c=e.__=null}function go(e,t,n){
return this.constructor(e,n)}function Qt(e,t){var n,s,r,i;T.__&&T.__(e,t),t.nodeType==9&&(t=t.documentElement),s=(n=e&&32&
e.__u)?null:t.__k,t.__k=Ue(p,{children:[e]}),r=[],i=[],_t(t,t.__k,s||Ve,Ve,t.namespaceURI,s?null:t.firstChild?zt.call(t.
childNodes):null,r,s?s.__e:t.firstChild,n,i),Zt(r,t.__k,i),t.__k.props.children=null}function Xt(e){function t(n){var s,r;return this.getChildContext||(s=new Set,(r={})[t.__c]=this,this.getChildContext=function(){
return r},this.shouldComponentUpdate=function(i){this.props.value!=i.value&&s.forEach(function(a){a.__g|=4,ft(a)})},this.
sub=function(i){s.add(i);var a=i.componentWillUnmount;i.componentWillUnmount=function(){s.delete(i),a&&a.call(i)}}),n.children}
return t.__c="__cC"+Wt++,t.__=e,t.Provider=(t.Consumer=function(n,s){return n.children(s)}).contextType=t,t}T={__e:function(e,t,n,s){for(var r,i,a;t=t.__;)if((r=t.__c)&&(t=r.__v)&&!(1&r.__g)){r.__g|=4;try{if((a=(i=r.constructor)&&
i.getDerivedStateFromError)&&r.setState(i.getDerivedStateFromError(e)),r.componentDidCatch&&(r.componentDidCatch(e,s||{}),
a=1),a&&8&r.__g)return void(r.__g|=2)}catch(l){e=l}}throw ze=0,e}},Dt=0,uo=function(e){return e!=null&&e.constructor===$e},
We.prototype.setState=function(e,t){var n=this.__s;n&&n!=this.state||(n=this.__s=be({},this.state)),typeof e=="function"&&
(e=e(be({},n),this.props)),e&&(be(n,e),this.__v&&(t&&this.__k.push(t),ft(this)))},We.prototype.forceUpdate=function(e){this.
__v&&(this.__g|=4,e&&this.__h.push(e),ft(this))},We.prototype.render=p,ie=[],ze=0,Ht=function(e,t){return e.__v.__b-t.__v.
__b},He=Symbol(),Ut=/(PointerCapture)$|Capture$/i,pt=0,mt={},Wt=0;var ln,z,en,bt=Object.is,Je=0,cn=[],Ye=[],j=T,tn=j.__r,nn=j.diffed,on=j.__c,sn=j.unmount;function Me(e){var t=ln++;j.__h&&
j.__h(z,t,Je||e),Je=0;var n=z.__H||(z.__H={__:[],__h:[]});return n.__[t]||(n.__[t]={})}function w(e){return Je=1,bo(mn,e)}
function bo(e,t,n){var s,r=Me(2);return r.t=e,r.__c||(r.__=[n?n(t):mn(void 0,t),function(i){var a=(r.__N||r.__)[0],l=r.t(
a,i);bt(a,l)||(r.__N=[l,r.__[1]],r.__c.setState({}))}],r.__c=z,z.__f||(z.__f=!0,z.shouldComponentUpdate=(s=z.shouldComponentUpdate,
function(i,a,l){var u=this.__H;if(!u)return!0;var d=!1,m=this.props!=i;if(u.__.some(function(f){f.__N&&(d=!0,bt(f.__[0],
f.__N[0])||(m=!0))}),s){var _=s.call(this,i,a,l);return d?_||m:_}return!d||m}))),r.__}function ne(e,t){var n=Me(3);!j.__s&&
wt(n.__H,t)&&(n.__P=!0,n.__=e,n.u=t,z.__H.__h.push(n))}function dn(e,t){var n=Me(4);!j.__s&&wt(n.__H,t)&&(n.__P=!1,n.__=
e,n.u=t,z.__h.push(n))}function ae(e){return Je=5,yo(function(){return{current:e}},[])}function yo(e,t){var n=Me(7);return wt(n.__H,t)&&(n.__=e(),n.__H=t),n.__}function oe(e){var t=z.context[e.__c],n=Me(9);return n.c=e,t?(n.__==null&&(n.__=!0,t.sub(z)),t.props.value):e.__}function un(e){for(var t,n=[],s=function(){try{Re(t)}catch(r){e?j.__e(r,{__:(t=t.__P)&&t.__v}):(t.__c=function(){throw r},
n.push(t))}};t=Ye.shift();)s();Ye=n}function wo(){var e;do for(un(1);e=cn.shift();){var t=e.__H;if(e.__P&&t)try{t.__h.some(
Re),t.__h.some(yt),t.__h=[]}catch(n){t.__h=[],j.__e(n,e.__v)}}while(Ye.length)}j.__k=un,j.__r=function(e){tn&&tn(e);var t=e.
__c,n=t.__H;n&&(z==t?t.__h=[]:(n.__h.some(Re),n.__h.some(yt)),n.__h=[],n.__.some(function(s){s.__N&&(s.__=s.__N),s.u=s.__N=
void 0})),z=t,ln=0},j.diffed=function(e){nn&&nn(e);var t=e.__c;t&&t.__H&&(t.__H.__h.length&&an(cn.push(t)),t.__H.__.some(
function(n){n.u&&(n.__H=n.u)})),z=null},j.__c=function(e,t){t.some(function(n){try{n.__h.some(Re),n.__h=n.__h.filter(function(s){
return!s.__||yt(s)})}catch(s){n.__h=[function(){throw s}]}}),on&&on(e,t)},j.unmount=function(e){sn&&sn(e);var t,n,s=e.__c;
s&&s.__H&&(s.__H.__.some(function(r){try{if(r.__P&&r.__c){if(n===void 0){for(n=e.__;n&&(!n.__c||!n.__c.__P);)n=n.__;n=n&&
n.__c}r.__P=n,an(Ye.push(r))}else Re(r)}catch(i){t=i}}),s.__H=void 0,t&&j.__e(t,s.__v))};var rn=typeof requestAnimationFrame==
"function";function vo(e){var t=function(){clearTimeout(n),rn&&cancelAnimationFrame(s),setTimeout(e)},n=setTimeout(t,35),
s=rn&&requestAnimationFrame(t)}function an(e){e!=1&&en==j.requestAnimationFrame||((en=j.requestAnimationFrame)||vo)(wo)}
function Re(e){var t=e.__c;typeof t=="function"&&(e.__c=void 0,t())}function yt(e){e.__c=e.__()}function wt(e,t){return!e||
e.length!=t.length||t.some(function(n,s){return!bt(n,e[s])})}function mn(e,t){return typeof t=="function"?t(e):t}var F=await(await fetch("settings.json")).json(),se={get:()=>sessionStorage.getItem("token")??"",set:e=>sessionStorage.setItem(
"token",e)},W=class extends Error{constructor(n,s){super(n);this.status=s}status;get transient(){return this.status===0||
this.status===429||this.status>=500}},So=15e3;async function ke(e,t,n){let s=new Headers(t&&{"Content-Type":"application\
/json"});se.get()&&s.set("Authorization","Bearer "+se.get());let r,i;try{r=await fetch(e,{method:t?"POST":"GET",body:JSON.
stringify(t),headers:s,redirect:"error",signal:AbortSignal.any([n,AbortSignal.timeout(So)])}),i=await r.text()}catch{throw new W(
"the server does not answer",0)}if(r.ok)return i;if(r.status===401&&e.startsWith("/")&&dispatchEvent(new Event("refused")),
r.headers.get("Content-Type")?.includes("json")){let{message:a,detail:l}=JSON.parse(i);i=a??l??i}throw new W(i.trim(),r.
status)}var vt=0,fn=e=>{vt=F.nodes.indexOf(e)};async function Ze(e,t,n){let s=vt;try{return JSON.parse(await ke(F.nodes[s]+
e,t,n))}catch(r){throw r instanceof W&&r.transient&&!n.aborted&&(vt=(s+1)%F.nodes.length),r}}async function g(e,t,n,s){let r="\
/tidemark.v1."+e;return s===void 0?Ze(r,t,n):JSON.parse(await ke(s+r,t,n))}var Qe=(...e)=>t=>{if(!(t instanceof W&&e.includes(
t.status)))throw t};function le(e,t={}){let n=new URLSearchParams(Object.entries(t).filter(s=>!!s[1]));return`#/${e}${n.size?"?"+n:""}`}var E=(e,t)=>{
location.hash=le(e,t)};function pn(){let[e,t]=w(location.hash);ne(()=>{let r=()=>t(location.hash);return r(),addEventListener(
"hashchange",r),()=>removeEventListener("hashchange",r)},[]);let[,n,s]=/^#\/([^?]*)\??(.*)/.exec(e)??[];return{page:n||"\
overview",params:Object.fromEntries(new URLSearchParams(s))}}var ko=Symbol.for("pv"),xo=0;function o(e,t,n,s,r,i){t||(t={});var a,l,u=t;if("ref"in u&&typeof e!="function")for(l in u={},t)l=="ref"?a=t[l]:u[l]=t[l];
var d={type:e,props:u,key:n,ref:a,__k:null,__:null,__b:0,__e:null,__c:null,constructor:ko,__v:--xo,__i:-1,__u:0};return(r||
i)&&(d.__source=r,d.__self=i),T.vnode&&T.vnode(d),d}var O=50,I=e=>o("span",{class:`badge ${e.tone??""}`,children:e.children}),P=e=>o("p",{class:`note ${e.tone??""}`,role:e.
tone==="bad"?"alert":"status",children:e.children}),R=({of:e})=>e?o("time",{dateTime:e,title:e,children:[e.slice(0,19).replace(
"T"," ")," UTC"]}):o(p,{children:"\u2013"}),Y=({id:e})=>o("a",{href:le("timeline",{id:e}),children:e}),Z=e=>o("a",{href:le(
"message",{timeline:e.timeline,seq:e.seq}),children:e.children??`#${e.seq}`}),b=e=>o("section",{"aria-label":e.title,children:[
o("div",{class:"row heading",children:[o("h2",{children:e.title}),o("div",{class:"row",children:e.tools})]}),e.children]}),
V=e=>o("button",{type:"button","aria-pressed":e.on,onClick:()=>e.set(!e.on),children:e.children}),we=({of:e})=>o("dl",{children:Object.
entries(e).map(([t,n])=>n?o(p,{children:[o("dt",{children:t}),o("dd",{children:n})]},t):null)});function S({of:{data:e,error:t},
children:n}){let s=t instanceof W?t:void 0;return o(p,{children:[t&&o(P,{tone:s?.status===403?"warn":"bad",children:[t.message,
s?.transient&&". Trying again",e!==void 0&&". What follows is the last answer","."]}),e!==void 0?n(e):!t&&o("p",{class:"\
soft","aria-busy":"true",children:"Loading\u2026"})]})}function C({name:e,rows:t,columns:n,empty:s="None.",id:r}){if(!t.
length)return o("p",{class:"soft",children:s});let i=Object.entries(n);return o("div",{class:"scroll",role:"group","aria\
-label":e,tabIndex:0,children:o("table",{"aria-label":e,children:[o("thead",{children:o("tr",{children:i.map(([a])=>o("t\
h",{scope:"col",children:a}))})}),o("tbody",{children:t.map((a,l)=>o("tr",{children:i.map(([u,d])=>o("td",{"data-label":u,
children:o("div",{children:d(a)})}))},r?.(a)??l))})]})})}function D(...e){let t=JSON.stringify(e),[n,s]=w({key:t,tokens:[]}),
r=n.key===t?n.tokens:[],i=a=>(a||r.length>0)&&o("div",{class:"row",children:[o("button",{disabled:!r.length,onClick:()=>s(
{key:t,tokens:r.slice(0,-1)}),children:"Previous"}),o("button",{disabled:!a,onClick:()=>s({key:t,tokens:[...r,a]}),children:"\
Next"}),o("span",{class:"soft",role:"status",children:["Page ",r.length+1]})]});return{token:r.at(-1)??"",buttons:i}}var St=e=>Object.
fromEntries(new FormData(e)),kt=({fields:e,values:t={},readOnly:n})=>o(p,{children:Object.entries(e).map(([s,{label:r,hint:i,
...a}])=>o("label",{children:[r,o("input",{name:s,defaultValue:t[s],placeholder:i,required:a.required,readOnly:n,type:a.
type,autocomplete:"off",autocapitalize:"off",spellcheck:!1})]},s+t[s]))}),H=e=>o("form",{class:"row",onSubmit:t=>(t.preventDefault(),
e.send(St(t.currentTarget))),children:[o(kt,{fields:e.fields,values:e.values}),o("button",{class:"primary",children:e.button})]});var X=Xt(null),ee=e=>oe(X).caller.verbs.includes(e);function q({verb:e,label:t,...n}){let{caller:s,ask:r}=oe(X);if(e&&!s.
verbs.includes(e))return null;let i=t&&`${t}: ${n.title}`;return o("button",{"aria-label":i,onClick:()=>r(n),children:t??
n.title})}function To(e){return e instanceof W&&e.transient?`The outcome is unknown: ${e.message}. Look before you repea\
t it.`:`Failed: ${e.message}.`}function _n({action:e,closed:t}){let n=ae(null),[s]=w(()=>new AbortController),[r,i]=w(e.
values??{}),[a,l]=w(),[u,d]=[a?.tone==="",a?.tone==="good"];dn(()=>n.current.showModal(),[]),ne(()=>()=>s.abort(),[]);async function m(_){
if(_.preventDefault(),u||d)return;let f=c=>l({tone:"",text:`${c} Closing this does not undo what was sent.`});f("Waiting\
 for the cluster.");try{l({tone:"good",text:await e.run(s.signal,r,f)})}catch(c){l({tone:"bad",text:To(c)})}dispatchEvent(
new Event("acted"))}return o("dialog",{ref:n,"aria-labelledby":"action","aria-describedby":"effect",onClose:t,children:o(
"form",{onSubmit:m,onInput:_=>i(St(_.currentTarget)),children:[o("h2",{id:"action",children:e.title}),o("p",{id:"effect",
children:e.effect}),o(kt,{fields:e.fields??{},values:e.values,readOnly:u||d}),o("h3",{children:"On the command line"}),o(
"pre",{children:e.command(r)}),o("div",{"aria-live":"polite",children:a&&o(P,{tone:a.tone,children:a.text})}),o("div",{class:"\
row",children:[o("button",{type:"button",onClick:()=>n.current.close(),children:a?"Close":"Cancel"}),e.run&&o("button",{
class:"primary","aria-disabled":u||d,children:"Confirm"})]})]})})}var K=3e3;async function qe(e,t){for(e&&await new Promise(n=>setTimeout(n,e));document.hidden;)await new Promise(n=>document.
addEventListener("visibilitychange",n,{once:!0,signal:t}));t.aborted&&await new Promise(()=>{})}function v(e,t=[],n=0){let s=JSON.
stringify(t),[r,i]=w({}),[a,l]=w(0);return ne(()=>{let u=new AbortController,{signal:d}=u;addEventListener("acted",()=>l(
a+1),{signal:d});let m=r.key===s?r.data:void 0;return(async()=>{for(let _=0;;){await qe(_,d);let f;if(await e(d,m).then(
c=>m=c,c=>f=c),d.aborted||(i({key:s,data:m,error:f}),_=f?f instanceof W&&f.transient?K:0:n,!_))return}})(),()=>u.abort()},
[s,n,a]),r.key===s?r:{}}var Co=new TextEncoder,ur=new TextDecoder,ce=e=>Co.encode(e);function de(e){let t="";for(let n of typeof e=="string"?ce(
e):e)t+=String.fromCharCode(n);return btoa(t)}function Xe(e=""){let t=atob(e),n=new Uint8Array(t.length);for(let s=0;s<n.
length;s++)n[s]=t.charCodeAt(s);return n}function hn(e){return e.length/4*3-(e.endsWith("==")?2:e.endsWith("=")?1:0)}function Ee(e){let[t="",n=""]=/\.(\d+)/.exec(e)??[];return BigInt(Date.parse(e.replace(t,"")))*1000000n+BigInt(n.padEnd(
9,"0").slice(0,9))}function et(e,t){for(let n=0,s=Math.min(e.length,t.length);n<s;n++)if(e.charCodeAt(n)!==t.charCodeAt(n))return e.codePointAt(
n)-t.codePointAt(n);return e.length-t.length}var gn=e=>de(e).replaceAll("+","-").replaceAll("/","_").replaceAll("=",""),xe=()=>gn(crypto.getRandomValues(new Uint8Array(
32))),xt=async e=>new Uint8Array(await crypto.subtle.digest("SHA-256",ce(e))),bn={client_id:F.oidc_client_id,redirect_uri:location.
origin+location.pathname};async function yn(){let t=await(await fetch(F.oidc_issuer.replace(/\/$/,"")+"/.well-known/open\
id-configuration")).json();if(t.issuer!==F.oidc_issuer)throw new Error("the provider names another issuer");return t}async function wn(){
let e={state:xe(),verifier:xe(),hash:location.hash};sessionStorage.setItem("attempt",JSON.stringify(e));let t=new URL((await yn()).
authorization_endpoint),n={...bn,response_type:"code",scope:"openid",state:e.state,code_challenge:gn(await xt(e.verifier)),
code_challenge_method:"S256"};for(let[s,r]of Object.entries(n))t.searchParams.set(s,r);location.assign(t)}async function vn(){
let e=new URLSearchParams(location.search);if(!e.has("state"))return;let t=JSON.parse(sessionStorage.getItem("attempt")??
"{}");if(sessionStorage.removeItem("attempt"),history.replaceState(null,"",location.pathname+(t.hash??"")),e.get("state")!==
t.state)throw new Error("this tab has not begun that sign-in");let n=e.get("code");if(!n)throw new Error(`the provider s\
ays ${e.get("error")}`);let s=new URLSearchParams({...bn,grant_type:"authorization_code",code:n});s.set("code_verifier",
t.verifier);let r=await(await fetch((await yn()).token_endpoint,{method:"POST",body:s})).json();if(!r.access_token)throw new Error(
`the provider says ${r.error}`);se.set(r.access_token)}var Ao=new Intl.NumberFormat("en",{maximumSignificantDigits:3}),y=e=>BigInt(e).toLocaleString("en"),U=(e,t)=>`${y(e)} ${t}${Number(
e)===1?"":"s"}`,ue=e=>Number.isFinite(e)?Ao.format(e):"\u2013";function G(e){let[t,n]=[Number(e),0];for(;t>=1e3&&n<5;n++)
t/=1024;return Number.isFinite(t)?`${ue(t)} ${["B","KiB","MiB","GiB","TiB","PiB"][n]}`:"\u2013"}function L(e){let t=typeof e==
"number"?e:parseFloat(e??"");if(!Number.isFinite(t))return"\u2013";let s=[[86400,"d"],[3600,"h"],[60,"min"],[1,"s"]].find(
([r])=>Math.abs(t)>=r);return s?`${ue(t/s[0])} ${s[1]}`:`${ue(Math.round(t*1e5)/100)} ms`}var me=e=>Array.from(atob(e),t=>t.
charCodeAt(0).toString(16).padStart(2,"0")).join("");function $(...e){let t=n=>/^[\w@%+=:,./-]+$/.test(n)?n:`'${n.replaceAll(
"'","'\\''")}'`;return["tidemark",...e.filter(n=>typeof n=="string").map(t)].join(" ")}var Tt={Subject:e=>e.subject,Effect:e=>o(I,{tone:e.deny?"bad":"good",children:e.deny?"deny":"allow"}),Verbs:e=>e.verbs.join(
", "),Scope:e=>e.exact?`exactly ${e.scope}`:e.scope||"everywhere"};function No(e,t,n,s){let r=e.scope.split("{sub}").join(
t);if(!e.deny&&r!==e.scope&&t.includes("/"))return!1;let i=!e.exact&&s.startsWith(r.endsWith("/")?r:r+"/");if(r&&r!==s&&
!i)return!1;let a=s==="_audit/admin";return e.verbs.includes(n)&&(e.deny||!a)||n==="inspect"&&e.deny&&e.verbs.includes("\
read")?!0:e.verbs.includes("admin")||a&&e.verbs.includes("audit")}async function Po(e,t){let n=async(i,a)=>(await g("Acc\
essService/ListAccess",{kind:i,owner:a,page_size:1e3},t)).records,s=(await n("ACCESS_KIND_ROLE_ASSIGNMENTS",e)).map(i=>"\
role:"+i.role_assignment.role);return(await Promise.all([e,"role:everyone",...s].map(i=>n("ACCESS_KIND_GRANTS",i)))).flat().
map(i=>i.grant)}function $o({principal:e,verb:t="read",timeline:n=""}){let[s,{caller:r}]=[ee("admin"),oe(X)],i=e??r.principal,
a=v(async l=>({can:(await g("AccessService/Can",{principal:e,timeline:n},l)).verbs.includes(t),grants:s&&!i.startsWith("\
_")?await Po(i,l):void 0}),[e,t,n]);return o(S,{of:a,children:({can:l,grants:u})=>o(p,{children:[o(P,{tone:l?"good":"war\
n",children:[l?"Yes":"No",": ",i," ",l?"has":"lacks"," ",t," on ",n||"the cluster","."]}),u?o(C,{name:"Reasons",rows:u.filter(
d=>No(d,i,t,n)),columns:Tt,empty:"No grant applies."}):o("p",{class:"soft",children:"Only an admin sees the grants behin\
d this."}),o("p",{class:"soft",children:"Everything is denied unless a grant allows it. A grant that denies wins, even o\
ver admin."}),o("pre",{children:$("can",t,n||!1,e&&`--principal=${e}`)})]})})}var Sn=({params:e})=>o(b,{title:"Who may d\
o what, and why",children:[o(H,{fields:{principal:{label:"Can principal",hint:"you"},verb:{label:"do verb",hint:"read",required:!0},
timeline:{label:"on timeline",hint:"the whole cluster"}},values:e,button:"Ask",send:t=>E("access",t)}),e.verb&&o($o,{...e})]});async function nt(e,t){let{unconfirmed_members:n}=await g("AccessService/ChangeAccess",e,t);return n.length?`It is in fo\
rce, but not yet on ${n.join(", ")}.`:"It is in force on all members."}function tt(e){let{token:t,buttons:n}=D(),s=v(r=>g(
"AccessService/ListAccess",{kind:e.kind,page_size:O,page_token:t},r),[t]);return o(b,{title:e.title,tools:e.tools,children:[
o(S,{of:s,children:({records:r})=>o(C,{name:e.title,rows:r.map(i=>i[e.field]),columns:e.columns})}),n(s.data?.next_page_token)]})}
var kn=e=>(e.verbs??"").split(/[\s,]+/).filter(Boolean),Ro=o(q,{title:"Grant verbs",effect:"The subject is a principal, \
or role:NAME. For the whole cluster use the command line.",fields:{subject:{label:"Subject",required:!0},verbs:{label:"V\
erbs",hint:"read,tail",required:!0},scope:{label:"Scope",hint:"conv/",required:!0}},command:e=>$("grant",e.subject||"SUB\
JECT",kn(e).join()||"VERBS",e.scope||"SCOPE"),run:(e,t)=>nt({grant:{subject:t.subject,verbs:kn(t),scope:t.scope}},e)}),Mo=e=>o(
q,{label:"Revoke",title:`Revoke ${e.verbs.join(", ")} of ${e.subject}`,effect:e.deny?"What other grants allow is then al\
lowed again.":"Streams that depend on it end.",command:()=>$("revoke",e.subject,e.verbs.join(),e.scope||"--everywhere",e.
exact&&"--exact",e.deny&&"--deny"),run:t=>nt({revoke:e},t)}),qo=o(q,{title:"Create a key",effect:"This page makes the ke\
y, and shows it once. The cluster gets only its hash.",fields:{name:{label:"Name",required:!0},principal:{label:"Princip\
al",required:!0},hours:{label:"Lifetime in hours",hint:"2160",required:!0}},command:e=>$("key","create",e.name||"NAME",`\
--principal=${e.principal||"PRINCIPAL"}`,`--lifetime=${e.hours||"N"}h`),run:async(e,{name:t,principal:n,hours:s})=>{if(!isSecureContext)
throw new Error("the browser computes hashes only with https, or on localhost");let[r,i]=["tmk_"+xe(),`${Math.round(Number(
s)*3600)}s`],a={name:t,principal:n,lifetime:i,hash:de(await xt(r))};return`${await nt({create_key:a},e)} The key is ${r}`}}),
Eo=({params:e})=>o(p,{children:[o(Sn,{params:e}),ee("admin")?o(p,{children:[o(tt,{title:"Grants",kind:"ACCESS_KIND_GRANT\
S",field:"grant",tools:Ro,columns:{...Tt,Actions:Mo}}),o(tt,{title:"Keys",kind:"ACCESS_KIND_KEYS",field:"key",tools:qo,columns:{
Name:t=>t.name,Principal:t=>t.principal,Issued:t=>o(R,{of:t.issued_at}),Expires:t=>t.expires_at?o(R,{of:t.expires_at}):"\
never",Actions:({name:t})=>o(q,{label:"Revoke",title:`Revoke the key ${t}`,effect:"It stops working, and its streams end\
.",command:()=>$("key","revoke",t),run:n=>nt({revoke_key:t},n)})}}),o("div",{class:"columns",children:[o(tt,{title:"Role\
s",kind:"ACCESS_KIND_ROLE_ASSIGNMENTS",field:"role_assignment",columns:{Principal:t=>t.principal,Role:t=>t.role}}),o(tt,
{title:"Revoked credentials",kind:"ACCESS_KIND_REVOCATIONS",field:"revocation",columns:{Principal:t=>t.principal,"Issued\
 up to":t=>o(R,{of:t.not_before})}})]})]}):o("p",{class:"soft",children:"The lists of keys and grants need the verb admi\
n."})]}),xn=({params:e})=>oe(X).caller.method!=="anonymous"?o(Eo,{params:e}):o(b,{title:"You have not signed in",children:[
o("p",{children:["Keys and grants need a cluster with certificates, and a principal. See ",o("code",{children:"docs/secu\
rity.md"}),"."]}),o("div",{children:o("button",{onClick:()=>dispatchEvent(new Event("refused")),children:"Sign in"})})]});var Ie=class{#e;constructor(t){this.#e=Array.from(t,n=>n.charCodeAt(0))}raw(t){for(let n of t)this.#e.push(n);return this}fixed(t,n){
let s=atob(t??"");for(let r=0;r<n;r++)this.#e.push(s.charCodeAt(r)||0);return this}u32(t){return this.#e.push(t>>>24,t>>>
16,t>>>8,t),this}u64(t=0n){let n=BigInt(t);return this.u32(Number(BigInt.asUintN(32,n>>32n))).u32(Number(BigInt.asUintN(
32,n)))}text(t=""){let n=ce(t);return this.u32(n.length).raw(n)}async hash(t){return de((await Tn(new Uint8Array(this.#e))).
subarray(0,t))}};async function Tn(e){let t=globalThis.process?.getBuiltinModule?.("node:crypto");return t?.hash?t.hash(
"sha256",e,"buffer"):new Uint8Array(await crypto.subtle.digest("SHA-256",e))}var Cn=e=>new Ie(`tidemark timeline 1
`).raw(ce(e)).hash(16);async function Io(e){if(e.revision)return e.revision.original_content_hash??"";let t=Object.entries(
e.attributes??{}).sort(([s],[r])=>et(s,r)),n=new Ie(`tidemark content 1
`).text(e.sender).text(e.type).u32(t.length);for(let[s,r]of t)n.text(s).text(r);return e.client_time?n.raw([1]).u64(Ee(e.
client_time)):n.raw([0]),n.raw(await Tn(Xe(e.payload))).hash(32)}async function Lo(e,t){let{source:n,revises:s}=t;if(!n&&
s?.compacted)return t.digest??"";let r=new Ie(`tidemark ${n?"reference":s?"revision":"message"} 1
`);return r.fixed(e,16).u64(t.seq_id).u64(t.server_time?Ee(t.server_time):1n<<63n).text(t.message_id),n?r.text(n.timeline).
u64(n.seq_id).fixed(n.digest,16):s?r.text(t.sender).u64(s.seq_id).u64(s.revision).fixed(s.content_hash,32):r.fixed(await Io(
t),32).raw([0]),r.hash(16)}async function An(e,t){let n=await Lo(e,t).catch(()=>"");return!!n&&n===t.digest}var Nn=2e3;function Te(e){let{data:t}=v(n=>g("AccessService/Can",{timeline:e.timeline},n),[e.timeline]);return e.on||t?.
verbs.includes(e.verb)?o(V,{on:e.on,set:e.set,children:"Show payloads"}):t?o("span",{class:"soft",children:["Payloads ne\
ed the verb ",e.verb,"."]}):null}function Ct(e){let t;try{t=new TextDecoder("utf-8",{fatal:!0}).decode(Xe(e))}catch{t="0\
x"+me(e)}return t.length>Nn?`${t.slice(0,Nn)}\u2026 (${G(hn(e))})`:t}var ot=e=>Object.entries(e).map(([t,n])=>`${t}=${n}`).
join(`
`);function Oo({of:{timeline:e,source:t,revision:n,revises:s}}){let r=s?.compacted?"compacted":s?.superseded?"superseded":
s?.gone&&"trimmed";return o(p,{children:[t&&o("div",{children:t.gone?`From ${t.timeline} #${t.seq_id}, which was trimmed\
 or deleted`:o(p,{children:["From ",o(Z,{timeline:t.timeline,seq:t.seq_id,children:[t.timeline," #",t.seq_id]})]})}),s&&
!s.compacted&&o("div",{children:[s.redacted?"Redacts ":"Edits ",o(Z,{timeline:t?.timeline??e,seq:s.seq_id})]}),r&&o(I,{children:r}),
n&&o(I,{tone:"warn",children:n.redacted?"redacted":`revision ${n.revision}`})]})}var Bo=({source:e,revision:t,revises:n})=>e?.
gone||t?.redacted||n?.redacted||n?.superseded||n?.gone,ve=({of:e,shown:t})=>o(p,{children:[o(Oo,{of:e}),t?o(p,{children:[
o("div",{class:"payload",children:Ct(e.payload)}),o("div",{class:"payload soft",children:ot(e.attributes)})]}):!Bo(e)&&o(
"div",{class:"soft",children:"masked"})]});var st="_audit/admin",rt=async(e,t,n)=>await g("TimelineService/Read",{timeline:st,limit:t,...e?{before_seq_id:e}:{newest:!0}},
n).catch(Qe(404))??null,At=o("p",{class:"soft",children:"There is no audit trail. Only a cluster with certificates keeps\
 one."}),Nt={SeqId:e=>e.seq_id,Time:e=>o(R,{of:e.server_time}),Who:e=>o(p,{children:[e.sender,o("br",{}),o("small",{class:"\
soft",children:[e.attributes.how," ",e.attributes.from]})]}),Act:e=>e.type,Outcome:({attributes:{outcome:e}})=>o(I,{tone:e===
"done"?"good":e==="begun"?"":"warn",children:e}),Detail:e=>Ct(e.payload)};async function Pn(e,t){if(!isSecureContext)throw new Error(
"Not verified: the browser computes hashes only with https, or on localhost");for(let n of t.messages){if(n.revision||n.
revises||n.source||!await An(e,n))throw new Error(`The digest chain is broken at #${n.seq_id}`);e=n.digest}return e}function jo(){
let[e,t]=w(""),n=v(async s=>{let r=(await g("TimelineService/GetTimeline",{timeline:st},s)).timeline,i=r.first_seq_id===
"1"?await Cn(st):r.trimmed_digest;for(let a=Number(r.first_seq_id),l=Number(r.last_seq_id);a<=l;){let u=Math.min(1e3,l-a+
1),d=await g("TimelineService/Read",{timeline:st,from_seq_id:String(a),limit:u},s);i=await Pn(i,d),a+=d.messages.length||
u,t(`Verified up to ${y(a-1)} of ${y(l)}.`),await qe(a<=l?500:0,s)}if(i!==r.digest)throw new Error("The digest chain doe\
s not end at the head");return r});return o(p,{children:[!n.data&&!n.error&&o("p",{class:"soft",children:e}),o(S,{of:n,children:s=>o(
P,{tone:"good",children:["The whole chain is intact, from #",s.first_seq_id," to #",s.last_seq_id,". It ends with ",o("c\
ode",{children:me(s.digest)}),". Keep that elsewhere: whoever rewrites all disks can rewrite the chain."]})})]})}function $n(){
let[e,t]=w(0),{token:n,buttons:s}=D(),r=v(async a=>{let l=await rt(n,O,a);return l?{...l,broken:await Pn(l.previous_digest,
l).then(()=>"",u=>u.message)}:null},[n]),i=r.data&&o("button",{onClick:()=>t(e+1),children:"Verify the whole trail"});return o(
b,{title:"Administrative acts",tools:i,children:[e>0&&o(jo,{},e),o(S,{of:r,children:a=>a?o(p,{children:[a.broken?o(P,{tone:"\
bad",children:[a.broken,"."]}):o(P,{tone:"good",children:"This browser has verified the digests of the entries on this p\
age."}),o(C,{name:"Acts",rows:a.messages.toReversed(),columns:Nt})]}):At}),s(r.data?.has_more?r.data.first_seq_id:void 0)]})}var Rn=500,Fo=`tidemark backup full.tmb
tidemark backup --after full.tmb increment.tmb
tidemark backup verify full.tmb increment.tmb`,Do=26*36e5;async function Mn(e){let t=Date.parse((await g("ClusterService\
/Status",{},e)).cluster_time)-Do;for(let[n,s]=["",0];s<Rn;s+=100){let r=await rt(n,100,e);if(!r)return;for(let i of r.messages.
toReversed()){if(Date.parse(i.server_time)<t)return!0;if(i.type==="backup"&&i.attributes.outcome==="done")return!1}if(!r.
has_more)return r.first_seq_id==="1"?!1:void 0;n=r.first_seq_id}}function qn(){let{token:e,buttons:t}=D(),n=v(s=>rt(e,Rn,
s),[e]);return o(p,{children:[o(b,{title:"Backups and restores",children:[o(S,{of:n,children:s=>s?o(p,{children:[o("p",{
class:"soft",children:["From #",s.first_seq_id," to #",s.last_seq_id," of the audit trail. The cluster knows that it has\
 sent a backup, and not that the file was kept."]}),o(C,{name:"Backups",columns:Nt,empty:"None in this part of the trail\
.",rows:s.messages.filter(r=>r.type==="backup"||r.type==="restore").reverse()})]}):At}),t(n.data?.has_more?n.data.first_seq_id:
void 0)]}),o(b,{title:"Take one",children:[o("p",{children:["A backup has every message, so it goes to a file by the com\
mand line. See ",o("code",{children:"docs/backup.md"}),"."]}),o("pre",{children:Fo})]})]})}function Ho({timeline:e,appended:t,gone_seq_id:n,trimmed_first_seq_id:s,deleted_last_seq_id:r}){return t?o(p,{children:[
"appended ",o(Z,{timeline:e,seq:t.seq_id})]}):n?`appended #${n}, which is gone`:s?`trimmed before #${s}`:`deleted up to \
#${r}`}async function Uo(e,t,n){let s=n&&!n.more?{position:n.position}:{now:!0},r=await Ze("/v1/changes",{...e,...s},t);
return{changes:[...r.changes.toReversed(),...n?.changes??[]].slice(0,O),position:r.position,more:"position"in s&&!r.caught_up}}
async function Wo(e,t,n){let s=await Ze("/v1/changes",{...e,position:t||void 0},n),[r,i]=[s.changes.slice(0,O),s.changes.
length>O];return{changes:r,position:i?r.at(-1).position:s.position,more:i||!s.caught_up}}function En({params:{prefix:e}}){
let[[t,n],[s,r]]=[w(!0),w(!1)],{token:i,buttons:a}=D(e,t),l={prefix:e,without_content:!s},u=v((m,_)=>t?Uo(l,m,_):Wo(l,i,
m),[l,t,i],t?K:0);return o(p,{children:[o(H,{fields:{prefix:{label:"Prefix"}},values:{prefix:e},button:"List",send:m=>E(
"changes",m)}),o(b,{title:t?"From now on, newest first":"From the oldest that is kept",tools:o(p,{children:[o(V,{on:t,set:n,
children:"Live"}),o(Te,{verb:"changes",timeline:e,on:s,set:r})]}),children:[o(S,{of:u,children:({changes:m,more:_})=>o(p,
{children:[t&&_&&o(P,{tone:"warn",children:"Changes come faster than this page takes them. It skips some."}),o(C,{name:"\
Changes",rows:m,id:f=>f.position,empty:"No change yet.",columns:{Timeline:f=>o(Y,{id:f.timeline}),Change:Ho,Time:f=>f.appended&&
o(R,{of:f.appended.server_time}),Sender:f=>f.appended?.sender,Content:f=>f.appended&&o(ve,{of:f.appended,shown:s})}})]})}),
!t&&a(u.data?.more?u.data.position:void 0)]})]})}function In(e,t){let n=new Map;for(let[,s,r="",i]of e.matchAll(/^(?:tidemark_)?(\w+)(?:\{(.*)\})? (\S+)$/gm)){if(!t.test(
s))continue;let a=Array.from(r.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g),([,l,u])=>[l,u]);n.has(s)||n.set(s,[]),n.get(s).push(
{labels:Object.fromEntries(a),value:Number(i)})}return n}var Le=e=>e.reduce((t,n)=>t+n,0),Oe=(e,t)=>e?.get(t)?.map(n=>n.
value)??[],Be=(e,t)=>e?.has(t)?Le(Oe(e,t)):NaN,Ce=({from:e,to:t},n)=>Math.max(0,Le(Oe(t,n))-Le(Oe(e,n)));function je(e,t){
let n=new Map;for(let{from:s,to:r}of e)for(let[i,a]of[[r,1],[s,-1]])for(let{labels:l,value:u}of i.get(t+"_bucket")??[]){
let d=l.le==="+Inf"?1/0:Number(l.le);n.set(d,(n.get(d)??0)+a*u)}return it(.99,[...n].sort(([s],[r])=>s-r))}function it(e,t){
let n=e*(t.at(-1)?.[1]??0),[s,r]=[0,0];for(let[i,a]of n>0?t:[]){if(a>=n)return i===1/0?s:s+(i-s)*(n-r)/(a-r);[s,r]=[i,a]}
return NaN}var fe=e=>e.role==="MEMBER_ROLE_VOTER",Fe=5*6e4,Go=5e3;async function Ae(e,t,n){let s=AbortSignal.any([e,AbortSignal.timeout(
Go)]),r=await Promise.all(F.nodes.map(async(a,l)=>{try{let u=await g("ClusterService/Status",{},s,a),d=n&&In(await ke(a+
"/metrics",void 0,s),n);return{path:a,name:u.node_id,status:u,metrics:d}}catch(u){return{path:a,name:t?.[l]?.name??`node\
 ${l+1}`,error:u.message}}})),i=Q(r);return i&&fn(r.find(a=>a.status===i).path),r}function Q(e){let t=n=>2*Number(n.term)+
+(n.role==="leader");return e.flatMap(n=>n.status??[]).sort((n,s)=>t(s)-t(n))[0]}function at(e,t){let n=e.at(-1),s=l=>l.
nodes[t].status?.started_at,r=e.find(l=>l.nodes[t].metrics&&s(l)===s(n)),[i,a]=[r?.nodes[t].metrics,n.nodes[t].metrics];
return i&&a&&r!==n?[{from:i,to:a,seconds:(n.millis-r.millis)/1e3}]:[]}var Ne=e=>Number(e.uptime_millis);function zo(e,t){let[n,s]=[(Ne(t)-Ne(e))/1e3,[...t.bucket_seconds,1/0]],r=(i,a)=>Math.
max(0,Number(a)-Number(i));return t.stages.map(({stage:i,messages:a,buckets:l},u)=>{let d=e.stages[u];return{gateway:t.gateway,
stage:i,messages:a,seconds:n,rate:r(d.messages,a)/n,buckets:s.map((m,_)=>[m,r(d.buckets[_],l[_])])}})}function Vo(e){let t=ae(
[]);return t.current=e.map(n=>[...(t.current.find(s=>s[0].gateway===n.gateway)??[]).filter(s=>Ne(s)<Ne(n)&&Ne(s)>Ne(n)-Fe),
n]),t.current.flatMap(n=>zo(n[0],n.at(-1)))}function Ln({of:e}){let t=Vo(e.figures),n=r=>e.figures.find(i=>i.gateway===r),
s=r=>r===void 0?"\u2013":y(r);return o(p,{children:[o(b,{title:"Gateways",children:o(C,{name:"Gateways",rows:e.gateways,
empty:"No gateway is attached.",columns:{Gateway:r=>r,State:r=>e.silent_gateways.includes(r)?o(I,{tone:"bad",children:"s\
ilent"}):o(I,{tone:"good",children:"answers"}),Sessions:r=>s(n(r)?.sessions),Slow:r=>s(n(r)?.slow_sessions),Up:r=>L(Number(
n(r)?.uptime_millis)/1e3)}})}),t.length>0&&o(b,{title:"Delivery",children:[o(C,{name:"Delivery",rows:t,columns:{Gateway:r=>r.
gateway,Stage:r=>r.stage,"Since its start":r=>y(r.messages),"A second":r=>ue(r.rate),p50:r=>L(it(.5,r.buckets)),p99:r=>L(
it(.99,r.buckets)),Over:r=>L(r.seconds||NaN)}}),o("small",{class:"soft",children:"A message counts for each session. Tim\
es run from its append. Rates and times are of all sessions, since you opened this page, and five minutes at most."})]})]})}var lt=e=>`${e.user}#${e.device}`;function Ko({of:e}){let t=v(async n=>{let{sessions:s}=await g("SessionService/ListSess\
ions",{user:e.user,limit:1e3},n),r=s.find(i=>i.device===e.device)?.subscriptions??[];return Promise.all(r.map(async i=>{
let a=await g("TimelineService/GetTimeline",{timeline:i.timeline,without_content:!0},n).catch(Qe(403,404));return{...i,head:a?.
timeline.last_seq_id}}))},[lt(e)]);return o(b,{title:`Position of ${lt(e)}`,children:o(S,{of:t,children:n=>o(C,{name:"Po\
sitions",rows:n,empty:"It follows no timeline.",columns:{Timeline:s=>o(Y,{id:s.timeline}),"Pushed up to":s=>y(s.last_seq_id),
Head:s=>s.head?y(s.head):"empty, or not yours to see",Behind:s=>s.head&&y(BigInt(s.head)-BigInt(s.last_seq_id))}})})})}var Jo=({
of:{user:e,device:t}})=>o(q,{verb:"admin",label:"Close",title:`Close the session of ${e}#${t}`,effect:"The device loses \
nothing, and may connect again. To keep it out, revoke its credentials.",command:()=>$("session","close",e,t),run:async n=>(await g(
"SessionService/CloseSession",{user:e,device:t},n)).found?"Its gateway was told to close it.":"The leader knows no such \
session."});function On({params:e}){let{user:t,timeline:n}=e,[[s,r],[i,a]]=[w(!1),w()],{token:l,buttons:u}=D(t,n,s),d={user:t,
timelines:n?[n]:[],slow_only:s,limit:O,with_figures:!0,...JSON.parse(l||"{}")},m=v(c=>g("SessionService/ListSessions",d,
c),[d],K),_=m.data?.truncated?m.data.sessions.at(-1):void 0,f=ae(void 0);return f.current=m.data??f.current,o(p,{children:[
f.current&&o(Ln,{of:f.current}),i&&o(Ko,{of:i}),o(b,{title:"Sessions",tools:o(V,{on:s,set:r,children:"Slow ones only"}),
children:[o(H,{fields:{user:{label:"User"},timeline:{label:"Follows timeline"}},values:e,button:"List",send:c=>E("device\
s",c)}),o(S,{of:m,children:({sessions:c})=>o(C,{name:"Sessions",rows:c,id:lt,columns:{User:h=>h.user,Device:h=>h.device,
Gateway:h=>`${h.gateway}, by ${h.transport}`,App:h=>h.app_version,Age:h=>L(Number(h.age_millis)/1e3),Unsent:h=>o(p,{children:[
G(h.unsent_bytes)," ",h.slow&&o(I,{tone:"warn",children:"slow"})]}),Actions:h=>o("div",{class:"row",children:[o("button",
{"aria-label":`Position of ${lt(h)}`,onClick:()=>a(h),children:"Position"}),o(Jo,{of:h})]})}})}),u(_&&JSON.stringify({after_user:_.
user,after_device:_.device}))]})]})}var Yo=65536,Zo=16384;async function Bn(e,t){let n=xe(),s=(i,a=e,l=t)=>Promise.all(a.map(u=>g("ClusterService/Audit",{audit_id:n,
...i},l,u.path)));async function r(i){await s({arm:i}),await s({advance:i},e.slice(0,1));let[a,l,u,d]=["",Yo,0,0];for(;;){
let m=await s({part:{after_key:a,max_records:l}}),_=m[0];if(m.every(f=>f.digest===_.digest&&f.records===_.records&&f.more===
_.more)){if([a,u,d]=[_.last_key,u+Number(_.records),d+Number(_.bytes)],!_.more)break}else if(l>1)l/=2;else{let f=m.map((c,h)=>`${e[h].
name} has ${c.last_is||"nothing"}`);throw new Error(`the nodes differ: ${f.join("; ")}. See docs/runbooks.md#tidemarknod\
esdiffer`)}}return`No difference: ${U(e.length,"node")} with the same ${U(u,"record")} (${G(d)}) at log index ${y(i)}.`}
try{for(let i=256;;i*=4){let a=(await s({end:!0})).map(l=>Number(l.applied_index));try{return await r(String(Math.max(...a)+
i))}catch(l){if(!(l instanceof W)||![400,409].includes(l.status)||i>=Zo)throw l}}}finally{await s({end:!0},e,new AbortController().
signal).catch(()=>{})}}var Qo={id:{label:"Id of the new node",required:!0},dir:{label:"Its empty data directory",required:!0},client:{label:"Cl\
ient address",required:!0},raft:{label:"Raft address",required:!0},http:{label:"HTTP address",required:!0}},jn=e=>e.replace(
/:\d*$/,"");function Xo({raft_address:e},t){let n=r=>`${jn(e)}:${Number(e.split(":").at(-1))+r}`,s=t.length+1;for(;t.some(
r=>r.node_id===`n${s}`);)s++;return{id:`n${s}`,dir:"/var/lib/tidemark",client:n(-1),raft:e,http:n(1)}}function es(e,t,n,s){
let[r,i]=[s.id??"",t.filter(u=>u.reachable).map(u=>u.client_address)],a=new Set([s.client,s.http].map((u="")=>`--host=${jn(
u).replace(/[[\]]/g,"")}`)),l=[`--tls-cert=certs/node-${r}.crt`,`--tls-key=certs/node-${r}.key`,"--tls-ca=certs/ca.crt",
"--tls-crl=certs/ca.crl"];return[$("member","remove",e.node_id),"# Then you run, with the other settings of your nodes:",
...n?[$("cert","node",r,...a)]:[],$("serve",`--node-id=${r}`,`--data-dir=${s.dir}`,`--listen=${s.client}`,`--raft-listen\
=${s.raft}`,`--http-listen=${s.http}`,...n?l:[],`--join=${i}`)].join(`
`)}async function ts(e,t,n){for(;;await qe(K,t)){let s=Q(await Ae(t))?.members??[],r=s.find(i=>i.node_id===e);if(r?.reachable&&
fe(r))return`${e} has joined, has caught up, and votes. The members are ${s.map(i=>i.node_id).join(", ")}.`;n(s.length?r?
r.reachable?`${e} has joined, and catches up. Its lag is ${y(r.lag)}.`:`${e} has joined, but the members do not reach it\
 at ${r.raft_address}.`:`Start ${e} now. Waiting for it to join.`:"No node answers.")}}function Fn({member:e,members:t}){
let[n,s]=[e.node_id,oe(X).caller.method!=="anonymous"];return o(q,{label:"Replace",title:`Replace ${n}`,fields:Qo,values:Xo(
e,t),effect:`This removes ${n} for good: its data directory can never come back. If it is only stopped, start it
        instead. You then start the new node, and this dialog watches it until it votes.`,command:r=>es(e,t,s,r),run:async(r,{
id:i},a)=>{if(t.some(l=>l.node_id===i&&l!==e))throw new Error(`${i} is a member already`);return await g("ClusterService\
/RemoveMember",{node_id:n},r),`${n} is removed. ${await ts(i,r,l=>a(`${n} is removed. ${l}`))}`}})}var Pt=e=>o(C,{name:"Members",rows:e.members,id:t=>t.node_id,columns:{Member:t=>o("strong",{children:t.node_id}),Role:t=>t.
leader?"leader":fe(t)?"voter":"non-voter",State:t=>t.reachable?t.drained?o(I,{tone:"warn",children:"drained"}):o(I,{tone:"\
good",children:"reachable"}):o(I,{tone:"bad",children:"unreachable"}),Applied:t=>t.reachable&&y(t.applied_index),Lag:t=>t.
reachable&&y(t.lag),Clock:t=>t.clock_error&&`${L(t.clock_offset)} \xB1 ${L(t.clock_error)}`,Raft:t=>t.raft_address,...e.
actions?{Actions:e.actions}:{Version:t=>t.version}}}),ns=async(e,t)=>`${(await g("ClusterService/TransferLeadership",{node_id:e},
t)).leader_id} leads now.`;async function os(e,t){let{members:n}=await g("ClusterService/RemoveMember",{node_id:e},t);return`${e}\
 is removed. The members are ${n.map(s=>s.node_id).join(", ")}.`}async function ss(e,t,n){let{streams:s}=await g("Cluste\
rService/Drain",{node_id:e},n,t.path);return`${e} is drained, and has sent ${U(s,"stream")} to other nodes. You can stop\
 it now.`}function rs({member:e,members:t,node:n}){let s=e.node_id,r=n?"":" This page does not reach it.";return o("div",
{class:"row",children:[!fe(e)&&o(q,{label:"Promote",title:`Promote ${s}`,effect:"It gets a vote. It must have caught up.",
command:()=>$("member","promote",s),run:i=>g("ClusterService/PromoteMember",{node_id:s},i).then(()=>`${s} votes now.`)}),
fe(e)&&e.reachable&&!e.leader&&!e.drained&&o(q,{label:"Hand over",title:`Make ${s} the leader`,effect:"Writes pause for \
a moment.",command:()=>$("leader","transfer",s),run:i=>ns(s,i)}),e.reachable&&!e.drained&&o(q,{label:"Drain",title:`Prep\
are ${s} for a stop`,command:()=>$("member","drain",s),effect:"It gives up leadership, is not ready, and sends its clien\
ts away. It keeps its vote."+r,run:n&&(i=>ss(s,n,i))}),e.drained&&o(q,{label:"Resume",title:`Let ${s} serve again`,command:()=>$(
"member","resume",s),effect:"It is ready again, and takes clients."+r,run:n&&(i=>g("ClusterService/Drain",{node_id:s,resume:!0},
i,n.path).then(()=>`${s} serves again.`))}),e.reachable&&o(q,{label:"Snapshot",title:`Take a snapshot of ${s}`,effect:"I\
t makes its state durable, and shortens its log."+r,command:()=>$("snapshot","--endpoints",e.client_address),run:n&&(async i=>{
let{index:a}=await g("ClusterService/TakeSnapshot",{},i,n.path);return`${s} has a snapshot at log index ${y(a)}.`})}),e.
reachable||!fe(e)?o(q,{label:"Remove",title:`Remove ${s} for good`,effect:"Its data directory can never come back.",command:()=>$(
"member","remove",s),run:i=>os(s,i)}):o(Fn,{member:e,members:t})]})}var is=()=>o(q,{verb:"member",title:"Add a member",effect:"\
It gets no vote yet. A node that is started with --join needs none of this.",fields:{id:{label:"Node id",required:!0},raft:{
label:"Raft address",required:!0}},command:e=>$("member","add",e.id||"NODE-ID",e.raft||"HOST:PORT"),run:(e,t)=>g("Cluste\
rService/AddMember",{node_id:t.id,raft_address:t.raft},e).then(()=>`${t.id} is a member without a vote. Promote it when \
it has caught up.`)});function as({members:e,nodes:t}){let n=e.filter((s,r)=>!t[r]).map(s=>s.node_id).join(", ");return o(
q,{verb:"audit",title:"Compare all members",command:()=>$("audit","--state"),effect:n?`This page does not reach ${n}. Us\
e the command, or tidemark console with all nodes.`:"Each member reads all its data at one log index. Clients can write \
meanwhile.",run:n?void 0:s=>Bn(t,s)})}function Dn(){let e=ee("member");return o(S,{of:v(Ae,[],K),children:t=>{let n=Q(t)?.
members;if(!n)return o(P,{tone:"bad",children:["No node answers: ",t[0].error,". Trying again."]});let s=a=>t.find(l=>l.
status?.node_id===a.node_id),r=n.filter(fe),i=r.filter(a=>a.reachable).length-(Math.floor(r.length/2)+1);return o(p,{children:[
o(P,{tone:i>0?"good":i?"bad":"warn",children:i>0?`The cluster survives the loss of ${i} of its ${r.length} voters.`:i?"A\
 majority of the voters is not reachable.":"The next loss of a voter stops all writes."}),o(b,{title:"Configuration",tools:o(
p,{children:[o(is,{}),o(as,{members:n,nodes:n.map(s)})]}),children:[o(Pt,{members:n,actions:e?a=>o(rs,{member:a,members:n,
node:s(a)}):void 0}),!e&&o("p",{class:"soft",children:"Changing members needs the verb member."})]})]})}})}function Pe(e){let t=Number(e.has)?Number(e.has)<Number(e.of??0)?"partly":"reached":"";return o("li",{class:t,children:[
o("h3",{children:e.name}),o("strong",{children:e.figure??y(e.has)+(e.of===void 0?"":` of ${y(e.of)}`)}),o("ul",{children:e.
children})]})}function ls({of:e}){let[t,n]=[e.message,ee("audit")],s=r=>e.cursors.filter(i=>!r||BigInt(i.read_seq_id)>=BigInt(
t.seq_id)).map(i=>o("li",{children:i.reader}));return o("ol",{class:"way",children:[o(Pe,{name:"Log entry",has:1,figure:e.
log_index==="0"?"not known":y(e.log_index),children:o("li",{children:"committed"})}),o(Pe,{name:"Replicas",has:e.replicas.
filter(r=>r.has_message).length,of:e.replicas.length,children:e.replicas.map(r=>o("li",{children:[r.node_id," ",o(I,{tone:r.
has_message?"good":r.reachable?"warn":"bad",children:r.has_message?"has it":r.reachable?"behind":"unreachable"})]}))}),o(
Pe,{name:"Inboxes",has:e.inbox_count,children:e.inboxes.map(({inbox:r,seq_id:i,gone:a})=>o("li",{children:a?`${r}, trimm\
ed`:o(Z,{timeline:r,seq:i,children:[r," #",i]})}))}),o(Pe,{name:"Pushed to",has:e.pushed_to.length,figure:n?void 0:"not \
known",children:[e.pushed_to.map(r=>o("li",{children:[r.user,"#",r.device," ",o("span",{class:"soft",children:["at ",r.gateway]})]})),
o("li",{class:"soft",children:n?"of the sessions that are open":"needs the verb audit"})]}),o(Pe,{name:"Stored by",has:e.
delivered_count,of:e.cursor_count,children:s(!1)}),o(Pe,{name:"Read by",has:e.read_count,of:e.cursor_count,children:s(!0)})]})}
function cs({of:{timeline:e,seq_id:t}}){return o(S,{of:v(n=>g("TimelineService/Get",{timeline:e,seq_id:t},n)),children:({
message:n})=>o(p,{children:[o(ve,{of:n,shown:!0}),o("small",{children:["Digest ",o("code",{children:me(n.digest)})]})]})})}
function ds({of:{log_index:e,message:t}}){let[n,s]=[Date.parse(t.server_time),o("code",{children:["tidemark.log_index=",
e]})],r=F.trace_url.replaceAll("{log_index}",e).replaceAll("{from}",String(n-6e4)).replaceAll("{to}",String(n+6e4));return o(
p,{children:["If it was traced: ",r?o("a",{href:r,target:"_blank",rel:"noreferrer",children:s}):s]})}function us({timeline:e,
seq:t,id:n}){let[[s,r],[i,a]]=[w(!1),w(0)],l=v(u=>g("TimelineService/Explain",{timeline:e,seq_id:t,message_id:n,max_items:O,
without_content:!0},u),[i]);return o(S,{of:l,children:u=>{let d=u.message,m=d.revision&&d.revision.seq_id!=="0"?d.revision:
void 0;return o(p,{children:[o(b,{title:"Its way",tools:o("button",{onClick:()=>a(i+1),children:"Ask again"}),children:[
o(ls,{of:u}),u.truncated&&o(P,{children:["All are counted, but at most ",O," inboxes and readers are named."]}),o("small",
{class:"soft",children:"Stored and read go by the cursors of this timeline. An inbox has its own."})]}),o(b,{title:"The \
message",tools:o(Te,{verb:"read",timeline:e,on:s,set:r}),children:o(we,{of:{Timeline:o(Y,{id:d.timeline}),SeqId:d.seq_id,
"Message id":d.message_id,Sender:d.sender,Type:d.type,Content:s?o(cs,{of:d}):o(ve,{of:d,shown:!1}),"Client time":d.client_time&&
o(R,{of:d.client_time}),"Server time":o(R,{of:d.server_time}),"Last revision":m&&o(p,{children:[o(Z,{timeline:d.source?.
timeline??d.timeline,seq:m.seq_id}),", ",o(R,{of:m.time})]}),Trace:u.log_index!=="0"&&o(ds,{of:u}),Command:o("code",{children:$(
"explain",d.timeline,"--seq",d.seq_id)})}})})]})}})}var Hn=({params:e})=>o(p,{children:[o(H,{fields:{timeline:{label:"Ti\
meline",required:!0},seq:{label:"SeqId"},id:{label:"or message id"}},values:e,button:"Explain",send:t=>E("message",t)}),
e.timeline?o(us,{...e},JSON.stringify(e)):o("p",{class:"soft",children:"Name a message to see its way from the log to th\
e devices."})]});var Se=e=>e.at(-1).nodes,pe=e=>t=>Se(t).filter(n=>e(s=>Be(n.metrics,s),n)).map(n=>n.name),ct=e=>t=>Se(t).filter((n,s)=>at(
t,s).some(e)).map(n=>n.name),Un=e=>t=>Se(t).filter((n,s)=>e(t.map(r=>r.nodes[s]))).map(n=>n.name),Wn=e=>Se(e).some(({status:t})=>t?.
leader_id),$t=e=>1-e("disk_free_bytes")/e("disk_size_bytes"),ms=e=>Se(e).flatMap(t=>t.status?.members??[]).filter(t=>!t.
reachable).map(t=>t.node_id),fs=e=>t=>(Q(Se(t))?.members??[]).filter(e).map(n=>n.node_id),ps=[["TidemarkNodeDown","criti\
cal","A node does not answer.",pe((e,t)=>!t.status)],["TidemarkMemberUnreachable","critical","A member is not reached by\
 another one.",ms],["TidemarkNoLeader","critical","The cluster has no leader, and takes no writes.",e=>Q(Se(e))&&!Wn(e)?
["cluster"]:[]],["TidemarkStandstill","critical","A node has work, and makes no progress.",Un(e=>e.some(t=>Oe(t.metrics,
"raft_standstill_seconds").some(n=>n>5)))],["TidemarkDiskAlmostFull","critical","A disk is more than 90 % full, or close\
 to the reserve of its node.",pe(e=>$t(e)>.9||e("disk_free_bytes")<4*e("disk_reserve_bytes"))],["TidemarkNodeRestarts","\
warning","A node ends and starts again and again.",Un(e=>new Set(e.flatMap(t=>t.status?.started_at??[])).size-1>2)],["Ti\
demarkLeaderChanges","warning","The leader changes again and again.",ct(e=>Ce(e,"raft_leader_changes_total")>12)],["Tide\
markFollowerLags","warning","A node is more than ten seconds behind the leader.",e=>Wn(e)?pe(t=>t("raft_staleness_second\
s")>10)(e):[]],["TidemarkFsyncSlow","warning","One in a hundred syncs of the log takes more than 100 ms.",ct(e=>je([e],"\
raft_log_append_seconds")>.1)],["TidemarkDiskFilling","warning","A disk is more than 80 % full.",pe(e=>$t(e)>.8&&$t(e)<=
.9)],["TidemarkCertificateExpires","warning","The certificate of a node expires within 14 days.",pe(e=>e("tls_expiry_tim\
estamp_seconds")-Date.now()/1e3<14*86400)],["TidemarkKeysUnusable","warning","A node cannot use its new TLS files, or re\
ad the keys for tokens.",pe(e=>e("tls_files_broken")===1||e("auth_token_keys_broken")===1)],["TidemarkInsecure","warning",
"Anybody who reaches a node can read and delete everything.",pe(e=>e("insecure")===1)],["TidemarkCallsRefused","warning",
"A node refuses calls because too much is in flight.",ct(e=>Ce(e,"rpc_calls_refused_total")/e.seconds>.1)],["TidemarkClo\
cksApart","warning","The clock of a member is more than 500 ms off.",fs(e=>Math.abs(parseFloat(e.clock_offset??""))-parseFloat(
e.clock_error??"")>.5)],["TidemarkRetentionHeldBack","warning","Nothing is deleted by age, because the clocks disagree.",
pe(e=>e("raft_clock_agreed")===0&&e("raft_is_leader")===1)],["TidemarkSnapshotInstallsRepeat","warning","A node needs on\
e snapshot after the other.",ct(e=>Ce(e,"raft_snapshots_installed_total")>2.5)],["TidemarkBackupTooOld","warning","No no\
de has delivered a backup for 26 hours.",(e,t)=>t?["cluster"]:[]]],Gn=["TidemarkNotScraped","TidemarkNodesDiffer","Tidem\
arkComparisonTooOld"],zn=(...e)=>ps.map(([t,n,s,r])=>({name:t,severity:n,summary:s,about:[...new Set(r(...e))]})).filter(
t=>t.about.length);var _s=new RegExp(`^(${["insecure","disk_.*","tls_.*","auth_token_keys_broken","rpc_(messages_appended|calls_refused)_to\
tal","raft_(commit|log_append)_seconds_bucket","raft_(staleness|standstill)_seconds","raft_(is_leader|clock_agreed)","ra\
ft_(leader_changes|snapshots_installed)_total"].join("|")})$`);async function hs(e,t=[]){let n=await Ae(e,t.at(-1)?.nodes,
_s),s=performance.now();return[...t.filter(r=>r.millis>s-Fe),{millis:s,nodes:n}]}var gs=(e,t)=>e.length?Le(e.map(n=>Ce(n,
t)/n.seconds)):NaN,bs=({nodes:e})=>Math.max(...(Q(e)?.members??[]).filter(t=>t.reachable).map(t=>Number(t.lag))),ys=[["A\
ppends a second",e=>gs(e,"rpc_messages_appended_total"),ue],["Commit, p99",e=>je(e,"raft_commit_seconds"),L],["Fsync, p9\
9",e=>je(e,"raft_log_append_seconds"),L],["Largest lag, entries",(e,t)=>bs(t),ue]];function ws(e){let[t,[n,s]]=[e.points[0][0],
e.points.at(-1)],r=Math.max(...e.points.map(([,l])=>l).filter(Number.isFinite)),i=Math.max(n-t,10*K),a=e.points.map(([l,
u],d)=>{let m=e.points[d-1],_=m&&Number.isFinite(m[1])&&l-m[0]<5*K,f=`${100-100*(n-l)/i} ${100-100*u/(r||1)}`;return Number.
isFinite(u)?`${_?"L":"M"}${f}h0`:""});return o("figure",{class:"tile",children:[o("figcaption",{children:e.name}),o("str\
ong",{children:e.format(s)}),o("svg",{viewBox:"0 0 100 100",preserveAspectRatio:"none","aria-hidden":"true",children:o("\
path",{d:a.join("")})}),o("small",{class:"soft",children:Number.isFinite(r)?`peak ${e.format(r)} in ${L(Math.ceil((n-t+1)/
1e3))}`:"nothing measured yet"})]})}function vs({history:e}){let t=e.map(({nodes:n},s)=>n.flatMap((r,i)=>at(e.slice(Math.
max(0,s-1),s+1),i)));return o("div",{class:"tiles",children:ys.map(([n,s,r])=>o(ws,{name:n,format:r,points:e.map((i,a)=>[
i.millis,s(t[a],i)])}))})}function Ss({alerts:e,knowsBackups:t}){return o(b,{title:"Alerts that would fire",children:[o(
"div",{"aria-live":"polite",children:o(C,{name:"Alerts",rows:e,id:n=>n.name,empty:"None.",columns:{Severity:n=>o(I,{tone:n.
severity==="critical"?"bad":"warn",children:n.severity}),Alert:n=>o(p,{children:[o("strong",{children:n.name}),o("br",{}),
n.summary]}),About:n=>n.about.join(", "),Runbook:n=>o("code",{children:["docs/runbooks.md#",n.name.toLowerCase()]})}})}),
o("small",{class:"soft",children:["Only Prometheus can judge ",Gn.join(", "),".",!t&&" The age of the last backup is not\
 known: it needs audit, and a trail that tells."]})]})}function ks({status:e,error:t}){return e?[e.not_serving_reason,e.
sparing_reason,e.retention_held_reason,...e.warnings].filter(Boolean):[t]}var xs=({nodes:e})=>o(b,{title:"Nodes",children:[
o(C,{name:"Nodes",rows:e,columns:{Node:t=>t.name,State:({status:t})=>o(I,{tone:t&&!t.not_serving_reason?"":"bad",children:t?.
role??"down"}),Data:({status:t})=>t&&G(t.disk_used_bytes),"Disk free":({status:t,metrics:n})=>t&&`${G(t.disk_free_bytes)}\
 of ${G(Be(n,"disk_size_bytes"))}`,Log:({status:t})=>t&&`${y(t.first_log_index)} to ${y(t.last_log_index)}`,Snapshot:({status:t})=>t&&
(t.snapshot_index==="0"?"none":y(t.snapshot_index)),Certificate:({status:t,metrics:n})=>{let s=Be(n,"tls_expiry_timestam\
p_seconds")-Date.now()/1e3;return t&&(Number.isNaN(s)?"none":`${L(s)} left`)},"Up since":({status:t})=>t&&o(R,{of:t.started_at})}}),
e.flatMap(t=>ks(t).map(n=>o(P,{tone:"warn",children:[t.name,": ",n]})))]});function Vn(){let e=ee("audit"),t=v(async n=>e?
Mn(n):void 0,[],Fe).data;return o(S,{of:v(hs,[],K),children:n=>{let{nodes:s}=n.at(-1),[r,i]=[Q(s),zn(n,t)];return o(p,{children:[
o(P,{tone:r?.leader_id?i.length?"warn":"good":"bad",children:[r?r.leader_id?`${r.leader_id} leads, in term ${r.term}.`:"\
The cluster has no leader.":"No node answers.",i.length>0&&` ${U(i.length,"alert")} would fire.`]}),o(Ss,{alerts:i,knowsBackups:t!==
void 0}),o(vs,{history:n}),r&&r.members.length>F.nodes.length&&o("p",{class:"soft",children:["Charts, disks and certific\
ates are those of ",s.map(a=>a.name).join(", ")," only, and only a leader measures commits. ",o("code",{children:"tidema\
rk console"})," shows all nodes."]}),r&&o(b,{title:"Members",children:o(Pt,{members:r.members})}),o(xs,{nodes:s}),r&&o(b,
{title:"Cluster",children:o(we,{of:{Id:o("code",{children:r.cluster_id}),Epoch:r.epoch,"Commit index":y(r.commit_index),
Clock:o(R,{of:r.cluster_time})}})})]})}})}function Rt(e){let t=[e.max_age&&`older than ${L(e.max_age)}`,e.max_messages!=="0"&&`beyond the newest ${y(e.max_messages)}`,
e.max_bytes!=="0"&&`beyond ${G(e.max_bytes)}`,e.acked_by_all&&"delivered to all readers",e.acked_by.length&&`delivered t\
o ${e.acked_by.join(", ")}`].filter(Boolean).join(" and ");return[t?`Trims what is ${t}.`:"Trims nothing.",e.keep_at_least!==
"0"&&`Keeps at least ${y(e.keep_at_least)}.`,e.cursor_max_idle&&`Removes cursors that are idle for ${L(e.cursor_max_idle)}\
.`,e.compact_revisions_after&&`Compacts revisions after ${L(e.compact_revisions_after)}.`].filter(Boolean).join(" ")}async function Mt(e,t){
let n=await g("TimelineService/SetPolicy",{policy:e,dry_run:!0},t);return`It would trim ${n.truncated?"at least ":""}${U(
n.messages_trimmed,"message")} in ${y(n.timelines_trimmed)} of ${U(n.timelines_seen,"timeline")}.`}var Kn={prefix:{label:"\
Prefix",hint:"conv/",required:!0},hours:{label:"Trim what is older than, in hours"},messages:{label:"and beyond the newe\
st so many messages"},keep:{label:"Always keep so many"}},Jn=e=>({prefix:e.prefix,max_age:e.hours?`${Math.round(Number(e.
hours)*3600)}s`:void 0,max_messages:e.messages||void 0,keep_at_least:e.keep||void 0}),Yn=(e,...t)=>$("policy","set",e.prefix||
"PREFIX",!!e.hours&&`--max-age=${e.hours}h`,!!e.messages&&`--max-messages=${e.messages}`,!!e.keep&&`--keep-at-least=${e.
keep}`,...t),Ts=o(p,{children:[o(q,{verb:"policy",title:"Try a policy",effect:"This changes nothing.",fields:Kn,command:e=>Yn(
e,"--dry-run"),run:(e,t)=>Mt(Jn(t),e)}),o(q,{verb:"policy",title:"Set a policy",fields:Kn,command:e=>Yn(e),effect:"It re\
places the whole policy of the prefix. What it trims is gone for good, so try it first.",run:async(e,t)=>{if(!Number(t.hours)&&
!Number(t.messages))throw new Error("give an age or a number of messages");return await g("TimelineService/SetPolicy",{policy:Jn(
t)},e),"The policy is set."}})]}),Zn=()=>o(b,{title:"Retention",tools:Ts,children:[o("p",{class:"soft",children:"The pol\
icy with the longest prefix holds, alone. You see those that you may set."}),o(S,{of:v(e=>g("TimelineService/ListPolicie\
s",{},e)),children:({policies:e})=>o(C,{name:"Policies",rows:e,id:t=>t.prefix,columns:{Prefix:({prefix:t})=>o("a",{href:le(
"timelines",{prefix:t}),children:t||"all timelines"}),Conditions:Rt,Actions:({prefix:t})=>o(q,{label:"Remove",title:`Rem\
ove the policy of ${t||"all timelines"}`,effect:"A policy with a shorter prefix then applies, and may trim more.",command:()=>$(
"policy","remove",t),run:n=>g("TimelineService/SetPolicy",{policy:{prefix:t}},n).then(()=>"It is removed.")})}})})]});var qt=e=>e.server_time?Ee(e.server_time):0n,Et=e=>`${e.timeline}\0${BigInt(e.seq_id).toString(16).padStart(16,"0")}`,Qn=(e,t)=>Number(
qt(t)-qt(e))||et(Et(t),Et(e)),Cs=(e,t)=>t.score-e.score||Qn(e,t);function As(e){let t=new Uint8Array([...new Uint8Array(
16),...ce(Et(e))]),n=new DataView(t.buffer);return n.setFloat64(0,e.score),n.setBigInt64(8,qt(e)),de(t).replaceAll("+","\
-").replaceAll("/","_").replaceAll("=","")}function Xn(e,t,n){if(e.length===1)return e[0];let s=e.flatMap(d=>d.hits).sort(
t?Cs:Qn),r=s.slice(0,n),i=s.length>n||e.some(d=>d.next_page_token),a=e.some(d=>d.rebuilding),[l,u]=[e.map(d=>d.total),e.
map(d=>d.indexed_prefix)];return{hits:r,rebuilding:a,next_page_token:i&&r.length?As(r.at(-1)):"",total:l.includes(void 0)?
void 0:String(l.reduce((d,m)=>d+BigInt(m),0n)),lag:a?void 0:`${Math.max(...e.map(d=>parseFloat(d.lag??"0")))}s`,indexed_prefix:u.
includes("")?"":u.join(" or ")}}var[to,eo]=[F.search_urls??[],20],Ns=({found:e,shown:t})=>o(p,{children:[o(P,{tone:e.rebuilding?"warn":"",children:[e.total!==
void 0&&`${U(e.total,"hit")}. `,e.rebuilding?"The index is being built, and hits may be missing.":`The index is at most ${L(
e.lag)} behind.`,e.indexed_prefix&&` It has only timelines that begin with ${e.indexed_prefix}.`]}),o(C,{name:"Hits",rows:e.
hits,empty:"Nothing that you may read matches.",columns:{Timeline:n=>o(Y,{id:n.timeline}),SeqId:n=>n.seq_id!=="0"&&o(Z,{
timeline:n.timeline,seq:n.seq_id}),Time:n=>o(R,{of:n.server_time}),Sender:n=>n.sender,Text:n=>t||n.seq_id==="0"?o("span",
{class:"payload",children:n.snippet.map(({text:s,match:r})=>r?o("mark",{children:s}):s)}):o("span",{class:"soft",children:"\
masked"})}})]});function Ps({params:e}){let[t,n]=w(!1),{token:s,buttons:r}=D(e),{query:i,prefix:a,sender:l,type:u,timelines:d,
best:m}=e,_={query:i,prefix:a,sender:l,type:u,timelines:!!d,page_size:eo,page_token:s,order:m?"SEARCH_ORDER_SCORE":"SEAR\
CH_ORDER_NEWEST"},f=v(async N=>{let k=async A=>JSON.parse(await ke(A.replace(/\/$/,"")+"/tidemark.v1.SearchService/Searc\
h",_,N));return Xn(await Promise.all(to.map(k)),!!m,eo)},[_]),c=(N,k)=>o(V,{on:!!e[N],set:A=>E("search",{...e,[N]:A?"1":
""}),children:k}),h=o(p,{children:[c("best","Best first"),c("timelines","Find timelines"),o(V,{on:t,set:n,children:"Show\
 payloads"})]});return o(b,{title:"Hits",tools:h,children:[o(S,{of:f,children:N=>o(Ns,{found:N,shown:t})}),r(f.data?.next_page_token)]})}
function no({params:e}){return to.length?o(p,{children:[o(H,{fields:{query:{label:"Words",hint:'word "a phrase" -not'},prefix:{
label:"Prefix"},sender:{label:"Sender"},type:{label:"Type"}},values:e,button:"Search",send:t=>E("search",{...e,...t})}),
Object.keys(e).length>0&&o(Ps,{params:e})]}):o(P,{children:["No search server is known. Start one, and give its address \
with ",o("code",{children:"--search-url"}),"."]})}var $s=1e3;async function Rs({id:e,from:t,before:n},s){if(n)return{before_seq_id:n};if(!t)return{newest:!0};if(/^\d+$/.test(
t))return{from_seq_id:t};let r=/^(\d{4}-\d\d-\d\d)(?:[ T](\d\d:\d\d(?::[\d.]+)?)(Z|[+-]\d\d:\d\d| UTC)?)?$/.exec(t);if(r){
let[,l,u="00:00",d="Z"]=r;return{from_time:new Date(`${l}T${u}${d.replace(" UTC","Z")}`).toISOString()}}let i={timeline:e,
message_id:t,without_content:!0},{message:a}=await g("TimelineService/Get",i,s);return{from_seq_id:a.seq_id}}async function Ms(e,t,n,s){
let r=await Rs(e,s);r.from_seq_id&&BigInt(r.from_seq_id)<BigInt(t.first_seq_id)&&(r.from_seq_id=t.first_seq_id);let i={timeline:t.
timeline,limit:O,max_bytes:262144,without_content:!n};return g("TimelineService/Read",{...i,...r},s)}function qs({params:e,
page:t,head:n,shown:s}){let[r,i,{id:a}]=[BigInt(t.first_seq_id),BigInt(t.last_seq_id),e],l=r>BigInt(n.first_seq_id),u=i>
0n&&i<BigInt(n.last_seq_id);return o(p,{children:[o("div",{class:"row",children:[o("button",{disabled:!e.from&&!e.before,
onClick:()=>E("timeline",{id:a}),children:"Newest"}),o("button",{disabled:!u,onClick:()=>E("timeline",{id:a,from:String(
i+1n)}),children:"Newer"}),o("button",{disabled:!l,onClick:()=>E("timeline",{id:a,before:String(r)}),children:"Older"}),
o("button",{disabled:!l,onClick:()=>E("timeline",{id:a,from:n.first_seq_id}),children:"Oldest"})]}),o(C,{name:"Messages",
rows:t.messages.toReversed(),id:d=>d.seq_id,columns:{SeqId:d=>o(Z,{timeline:n.timeline,seq:d.seq_id}),Time:d=>o(R,{of:d.
server_time}),Sender:d=>d.sender,Type:d=>d.type,Content:d=>o(ve,{of:d,shown:s})}}),!l&&BigInt(n.first_seq_id)>1n&&o(P,{children:[
"Everything before #",n.first_seq_id," is gone: it was trimmed, deleted with an earlier timeline of this name, or left o\
ut of an import. There are no other gaps in a timeline."]})]})}function Es({timeline:e}){let[t,n]=w(),{token:s,buttons:r}=D(
t),i=v(a=>g("TimelineService/ListCursors",{timeline:e,read_at_least:t,page_size:O,page_token:s},a),[t,s]);return o(b,{title:"\
Cursors",children:[o(H,{fields:{n:{label:"Who has read up to SeqId"}},button:"Ask",send:a=>n(a.n||void 0)}),o(S,{of:i,children:({
cursors:a})=>o(C,{name:"Cursors",rows:a,empty:"Nobody.",columns:{Reader:l=>l.reader,Delivered:l=>y(l.delivered_seq_id),Read:l=>y(
l.read_seq_id),Updated:l=>o(R,{of:l.updated_at})}})}),r(i.data?.next_page_token)]})}function Is({timeline:e}){let{token:t,
buttons:n}=D(),s=v(r=>g("TimelineService/ListRecipients",{timeline:e,page_size:O,page_token:t},r),[t]);return o(b,{title:"\
Recipients",children:[o(S,{of:s,children:r=>o(p,{children:[o("p",{children:[U(r.count,"recipient"),", in version ",r.version,
" of the set."]}),o("div",{class:"row",children:r.inboxes.map(i=>o(Y,{id:i}))})]})}),n(s.data?.next_page_token)]})}function Ls({
timeline:e}){let[t,n]=w(!1),s=v(async r=>{let{policies:i}=await g("TimelineService/ListPolicies",{},r),a=i.findLast(({prefix:l})=>e.
startsWith(l)&&(l||e[0]!=="_"));return{policy:a,effect:a&&t?await Mt({...a,prefix:e},r):""}},[t]);return o(b,{title:"Ret\
ention",children:o(S,{of:s,children:({policy:r,effect:i})=>r?o(p,{children:[o(we,{of:{"Policy of":r.prefix||"all timelin\
es",Conditions:Rt(r)}}),i?o(P,{children:["Of the timelines whose ids begin with ",e,": ",i]}):o("div",{children:o("butto\
n",{onClick:()=>n(!0),children:"What would it trim?"})})]}):o("p",{children:"No policy that you may see applies."})})})}
var oo=e=>[e.first_seq_id,e.last_seq_id,e.count].join();function so({params:e}){let{id:t="",from:n,before:s}=e,[[r,i],[a,
l]]=[w(!1),w(!1)],u=v(async(f,c)=>{let h=(await g("TimelineService/GetTimeline",{timeline:t,without_content:!r},f)).timeline,
N=c&&oo(c.head)===oo(h);return{head:h,page:N?c.page:await Ms(e,h,r,f)}},[n,s,r],a&&!n&&!s?$s:0),d=u.data?.head;return o(
p,{children:[o(b,{title:"Messages",tools:o(p,{children:[o(V,{on:a&&!n&&!s,set:f=>(l(f),E("timeline",{id:t})),children:"L\
ive"}),o(Te,{verb:"read",timeline:t,on:r,set:i})]}),children:[o(H,{fields:{from:{label:"From SeqId, time or message id",
hint:"2026-12-24 18:00"}},values:{from:n},button:"Go",send:f=>E("timeline",{id:t,...f})}),o(S,{of:u,children:f=>o(qs,{params:e,
shown:r,...f})})]}),o("div",{class:"columns",children:[d&&o(b,{title:"Head",children:o(we,{of:{Holds:`${U(d.count,"messa\
ge")}, ${G(d.bytes)}`,SeqIds:`${y(d.first_seq_id)} to ${y(d.last_seq_id)}`,Created:o(R,{of:d.created_at}),Digest:r&&o("c\
ode",{children:me(d.digest)}),Attributes:ot(d.attributes)&&o("span",{class:"payload",children:ot(d.attributes)})}})}),o(
Ls,{timeline:t}),o(Es,{timeline:t}),o(Is,{timeline:t})]})]})}var ro=new Map([["id","TIMELINE_ORDER_UNSPECIFIED"],["messages","TIMELINE_ORDER_MESSAGES"],["size","TIMELINE_ORDER_BYTES"],
["activity","TIMELINE_ORDER_ACTIVITY"]]);async function io(e,t,n){try{return await g("TimelineService/ListTimelines",{...e,
without_content:!0},n)}catch(s){let r=s instanceof W&&s.transient;throw t&&r?new Error(`${s.message}. Ask again, or give\
 a longer prefix`):s}}function Os({prefix:e}){let t=v(n=>io({prefix:e,count_only:!0},!0,n));return o(S,{of:t,children:n=>o(
"span",{role:"status",children:U(n.count,"timeline")})})}function ao({params:{prefix:e,by:t="id"}}){let[[n,s],[r,i]]=[w(),
w(0)],{token:a,buttons:l}=D(e,t),u={prefix:e,order:ro.get(t),page_size:O,page_token:a},d=v(f=>io(u,t!=="id",f),[u,r]),m=n&&
n.prefix===e?o(Os,{prefix:e},e):o("button",{onClick:()=>s({prefix:e}),children:"Count them"}),_=f=>f===t?i(r+1):E("timel\
ines",{prefix:e,by:f});return o(p,{children:[o(H,{fields:{prefix:{label:"Prefix",hint:"conv/"}},values:{prefix:e},button:"\
List",send:f=>E("timelines",f)}),o(b,{title:e?`Beginning with ${e}`:"All that you may see",tools:m,children:[o("div",{class:"\
row",children:[o("span",{class:"soft",children:"Sort by"}),[...ro.keys()].map(f=>o(V,{on:f===t,set:()=>_(f),children:f}))]}),
o("small",{class:"soft",children:"To count, and for each page in another order than by id, the node looks at each timeli\
ne with the prefix."}),o(S,{of:d,children:({timelines:f})=>o(C,{name:"Timelines",rows:f,columns:{Timeline:c=>o(Y,{id:c.timeline}),
Messages:c=>y(c.count),Size:c=>G(c.bytes),"Last SeqId":c=>y(c.last_seq_id),"Last entry":c=>o(R,{of:c.last_server_time})}})}),
l(d.data?.next_page_token)]})]})}function It(e){se.set(e),location.reload()}function lo({problem:e}){let[t,n]=w(e??(se.get()&&"the cluster refuses this k\
ey or token")),s=(r="")=>/^[!-~]+$/.test(r)?It(r):n("that is no key or token");return o("main",{class:"narrow",children:[
o("h1",{children:"Tidemark"}),o(b,{title:"Sign in",children:[t&&o(P,{tone:"bad",children:["Not signed in: ",t,"."]}),o(H,
{fields:{token:{label:"API key or token",type:"password",required:!0}},button:"Sign in",send:r=>s(r.token?.trim())}),F.oidc_issuer&&
o("button",{onClick:()=>wn().catch(r=>n(r.message)),children:["Sign in at ",new URL(F.oidc_issuer).host]}),o("p",{class:"\
soft",children:"You can do here what your grants allow. This tab keeps the key until you close it."})]})]})}var co=new Map([["overview",["Overview",Vn]],["members",["Members",Dn]],["timelines",["Timelines",ao]],["timeline",["Tim\
eline",so,"timelines"]],["message",["Message",Hn]],["search",["Search",no]],["devices",["Devices",On]],["changes",["Chan\
ges",En]],["policies",["Policies",Zn]],["access",["Keys and grants",xn]],["trail",["Audit trail",$n]],["backups",["Backu\
ps",qn]]]);function Bs({caller:e}){let{page:t,params:n}=pn(),[s,r]=w(),[i,a,l=t]=co.get(t)??["No such page",()=>null],u=t===
"timeline"?`${i} ${n.id??""}`:i,d=ae(null);return ne(()=>{document.title=`${u} \xB7 Tidemark`,d.current.focus()},[u]),o(
X.Provider,{value:{caller:e,ask:r},children:[o("div",{class:"shell",children:[o("header",{children:[o("button",{class:"s\
kip",onClick:()=>d.current.focus(),children:"Skip to the content"}),o("div",{class:"brand",children:[o("img",{src:"icon.\
svg",alt:"",width:"24",height:"24"}),"Tidemark"]}),o("nav",{"aria-label":"Pages",children:[...co].map(([m,[_,,f]])=>!f&&
o("a",{href:le(m),"aria-current":m===l?"page":void 0,children:_}))}),o("div",{class:"caller row",children:[o("span",{class:"\
soft",children:e.method==="anonymous"?"Nobody has to sign in":`${e.principal}, by ${e.method}`}),se.get()&&o("button",{onClick:()=>It(
""),children:"Sign out"})]})]}),o("main",{children:[o("h1",{ref:d,tabIndex:-1,children:u}),o(a,{params:n},u)]})]}),s&&o(
_n,{action:s,closed:()=>r(void 0)})]})}function js({problem:e}){let[t,n]=w(!!e);ne(()=>addEventListener("refused",()=>n(
!0)),[]);let s=v(r=>g("AccessService/WhoAmI",{},r));return t?o(lo,{problem:e}):s.data?o(Bs,{caller:s.data}):o("main",{class:"\
narrow",children:[o("h1",{children:"Tidemark"}),o(S,{of:s,children:()=>null})]})}var Fs=await vn().then(()=>{},e=>e.message);
Qt(o(js,{problem:Fs}),document.getElementById("app"));
