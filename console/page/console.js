/* Built by make fix-console. Contains Preact (MIT). */
var T,Bt,Xn,oe,st,Fe,jt,Ie,Ft,at,rt,Dt,Ae=Symbol.for("pv"),De={},Ue=[],eo=/^m(i|n|o|s|text|space)$/,Ut=Array.isArray,Ht=Ue.
slice,fe=Object.assign;function ue(e){e&&e.parentNode&&e.remove()}function Oe(e,t,n,s,r){var i={type:e,props:t,key:n,ref:s,__k:null,__:null,__b:0,__e:null,__c:null,constructor:Ae,__v:r||
++Bt,__i:-1,__u:0};return!r&&T.vnode&&T.vnode(i),i}function p(e){return e.children}function Be(e,t){this.props=e,this.context=t,this.__g=0}function pe(e,t){if(t!=null){for(var n;t<
e.__k.length;t++)if((n=e.__k[t])&&n.__e)return n.__e;if(typeof e.type!="function"||e.props.__P)return null}return e.__&&
pe(e.__,e.__i+1)}function it(e){(8&e.__g||(e.__g|=8,oe.push(e),Fe++))&&st==T.debounceRendering||((st=T.debounceRendering)||
queueMicrotask)(Wt)}function Wt(){try{for(var e,t,n,s,r,i,a,l=1;oe.length;)if(T.__k&&T.__k(),oe.length>l&&oe.sort(jt),e=
oe.shift(),l=oe.length,e&&8&e.__g&&(r=e.__P)&&(s=(t=e.__v).__e,i=[],a=[],(n=fe({constructor:Ae},t)).__v=t.__v+1,T.vnode&&
T.vnode(n),lt(r,n,t,e.__n,r.namespaceURI,32&t.__u?[s]:null,i,s||pe(t),32&t.__u,a),n.__v=t.__v,n.__.__k[n.__i]=n,Vt(i,n,a),
t.__=t.__e=null,n.__e!=s))for(;(n=n.__)&&n.__c&&!n.props.__P;)n.__e=null,n.__k.some(function(m){return m&&(n.__e=m.__e)})}finally{
(Fe=oe.length)&&(st||queueMicrotask)(Wt)}}function zt(e,t,n,s,r,i,a,l,m,c,d){var f,_,u,g,R,v,N,x=s.__k||Ue;for(Ut(t)||(t=
[t]),m=to(n,t,x,m,v=t.length),f=0;f<v;f++)(u=n.__k[f])!=null&&(_=~u.__i&&x[u.__i]||De,u.__i=f,N=lt(e,u,_,r,i,a,l,m,c,d),
g=u.__e,(_.ref!=u.ref||8&_.__u)&&(_.ref&&ct(_.ref,null,u,_),u.ref&&d.push(u.ref,u.__c||g,u)),R=R||g,!(4&u.__u)||u.__v&&m&&
m==_.__e&&typeof u.type=="function"?typeof u.type=="function"&&N!==void 0?m=N:g&&(m=g.nextSibling):m=Gt(u,m,e,!_.__v),_.
__&&(_.__=_.__e=null),u.__u&=-21);return n.__e=R,m}function to(e,t,n,s,r){var i,a,l,m,c,d,f,_,u,g=n.length,R=g,v=0,N=0,x=e.
__k=Array(r);for(i=0;i<r;i++)(a=t[i])!=null&&typeof a!="boolean"&&typeof a!="function"?(typeof a!="object"||a.constructor===
String?a=x[i]=Oe(null,a):Ut(a)?a=x[i]=Oe(p,{children:a}):a.constructor===Ae&&a.__b?a=x[i]=Oe(a.type,a.props,a.key,a.ref,
a.__v):x[i]=a,m=i+v,a.__=e,a.__b=e.__b+1,l=null,~(c=a.__i=no(a,n,m,R))&&(R--,(l=n[c])&&(l.__u|=2)),l&&l.__v?(a.__u|=16,c==
m-1?v--:c==m+1?v++:c!=m&&(c>m?v--:v++,N=1)):(~c||(r>g?v--:r<g&&v++),typeof a.type!="function"&&(a.__u|=4))):x[i]=null;if(N){
for(d=[],f=[],i=0;i<r;i++)if((a=x[i])&&16&a.__u){for(v=0,_=d.length;v<_;)d[u=v+_>>1]<a.__i?v=u+1:_=u;d[v]=a.__i,f[i]=v+1}
for(v=d.length;i--;)f[i]&&(f[i]==v?v--:x[i].__u|=4)}if(R)for(i=0;i<g;i++)!(l=n[i])||2&l.__u||(l.__e==s&&(s=pe(l)),dt(l,l));
return s}function Gt(e,t,n,s){var r,i,a,l,m;if(typeof e.type=="function"){if(e.props.__P)return t;if(r=e.__k)for(i=0;i<r.
length;i++)(a=r[i])&&(a.__=e,t=Gt(a,t,n,!1));return t}for(t&&!t.parentNode&&(t=pe(e))&&!t.parentNode&&(t=null),l=e.__e,m=
t;m&&m.nodeType==8;)m=m.nextSibling;for(l!=m&&(!s&&n.moveBefore&&l.parentNode?n.moveBefore(l,t):n.insertBefore(l,t||null)),
t=l;(t=t&&t.nextSibling)&&t.nodeType==8&&!t.data.startsWith("$s"););return t}function no(e,t,n,s){var r,i=e.key,a=e.type,l=t[n],m=l&&!(2&l.__u);if(l===null&&i==null||m&&i==l.key&&a==l.type)return n;
if(s>(m?1:0)){for(r=n-1;r>=0;r--)if((l=t[r])&&!(2&l.__u)&&i==l.key&&a==l.type)return r;for(r=n+1;r<t.length;r++)if((l=t[r])&&
!(2&l.__u)&&i==l.key&&a==l.type)return r}return-1}function Ot(e,t,n){n==null&&(n=""),t[0]=="-"?e.setProperty(t,n):e[t]=n}
function Le(e,t,n,s,r){var i,a;if(t=="style")if(typeof n=="string")e.style.cssText=n;else{if(typeof s=="string"&&(e.style.
cssText=s=""),s)for(t in s)n&&t in n||Ot(e.style,t);if(n)for(t in n)s&&n[t]===s[t]||Ot(e.style,t,n[t])}else if(t[0]=="o"&&
t[1]=="n")typeof n!="function"&&(n=null),(e.__e||(e.__e={}))[t]=n,n&&typeof s=="function"||(a=rt[t]||(rt[t]=oo(t)),(e.__a||
(e.__a={}))[t]=at,i=t!=(t=t.replace(Ft,"$1")),(t=t.slice(2))[0]<"a"&&(t=t.toLowerCase()),n?e.addEventListener(t,a,i):e.removeEventListener(
t,a,i));else{if(r=="http://www.w3.org/2000/svg")t=t.replace(/xlink(H|:h)/,"h").replace(/sName$/,"s");else if(t!="width"&&
t!="height"&&t!="href"&&t!="list"&&t!="form"&&t!="tabIndex"&&t!="download"&&t!="rowSpan"&&t!="colSpan"&&t!="role"&&t!="p\
opover"&&t in e)try{return void(e[t]=n??"")}catch{}if(typeof n=="function")return;n==null||n===!1&&t[4]!="-"?e.removeAttribute(
t):e.setAttribute(t,t=="popover"&&n==1?"":n)}}function oo(e){return function(t){var n=this.__e;if(n){if(n=n[e],t[Ie]==null)
t[Ie]=at++;else if(t[Ie]<this.__a[e])return;return n(T.event?T.event(t):t)}}}function lt(e,t,n,s,r,i,a,l,m,c){var d,f,_,
u,g,R,v,N,x,L,M,ot,qt,Et,de,Lt,ne,me,Q=t.type;if(t.constructor!==Ae)return null;128&n.__u&&(m=32&n.__u,d=n.__c.__z)&&(t.
__u|=m,f=i=[],d.nodeType==8?l=je(d,i):i.push(d),l=i[0]||l),(d=T.__b)&&d(t);e:if(typeof Q=="function"){_=a.length;try{if(N=
t.props,x=(d=Q.prototype)&&d.render,L=(d=Q.contextType)&&s[d.__c],M=d?L?L.props.value:d.__:s,(u=n.__c)?(t.__c=u,2&u.__g&&
(u.__g|=1)):(x?t.__c=u=new Q(N,M):(t.__c=u=new Be(N,M),u.constructor=Q,u.render=ro),L&&L.sub(u),u.state||(u.state={}),u.
__n=s,u.__g|=8,u.__h=[],u.__k=[]),x&&(u.__s||(u.__s=u.state),Q.getDerivedStateFromProps&&(u.__s==u.state&&(u.__s=fe({},u.
__s)),fe(u.__s,Q.getDerivedStateFromProps(N,u.__s)))),g=u.props,R=u.state,u.__v=t,n.__c){if(N!==g&&x&&!Q.getDerivedStateFromProps&&
u.componentWillReceiveProps&&u.componentWillReceiveProps(N,M),t.__v==n.__v&&!(8&u.__g)||!(4&u.__g)&&u.shouldComponentUpdate&&
u.shouldComponentUpdate(N,u.__s,M)===!1){t.__v!=n.__v&&(u.props=N,u.state=u.__s,u.__g&=-9),t.__e=n.__e,t.__k=n.__k,t.__k.
some(function(K){K&&(K.__=t)}),Ue.push.apply(u.__h,u.__k),u.__k=[],u.__h.length&&a.push(u),l=pe(n);break e}u.componentWillUpdate&&
u.componentWillUpdate(N,u.__s,M),x&&u.componentDidUpdate&&u.__h.push(function(){u.componentDidUpdate(g,R,v)})}else x&&!Q.
getDerivedStateFromProps&&u.componentWillMount&&u.componentWillMount(),x&&u.componentDidMount&&u.__h.push(u.componentDidMount);
u.context=M,u.props=N,u.__P=e,u.__g&=-5,ot=T.__r,qt=x?1:25;do u.__g&=-9,ot&&ot(t),d=u.render(u.props,u.state=u.__s,u.context);while(8&
u.__g&&--qt);x&&(Ue.push.apply(u.__h,u.__k),u.__k=[]),u.state=u.__s,u.getChildContext&&(s=fe({},s,u.getChildContext())),
x&&n.__c&&u.getSnapshotBeforeUpdate&&(v=u.getSnapshotBeforeUpdate(g,R)),Et=d&&d.type===p&&d.key==null?d.props.children:d,
N.__P&&(d=l,r=(e=N.__P).namespaceURI,m=i=null,n.props&&n.props.__P!=e&&(n.__k.some(function(K){K&&dt(K,K)}),n.__k=null),
l=n.__k&&pe(n,0)),l=zt(e,Et,t,n,s,r,i,a,l,m,c),N.__P&&(t.__e=null,l=d),t.__u&=-161,f&&f.some(ue),u.__h.length&&a.push(u),
1&u.__g&&(u.__g&=-4)}catch(K){if(a.length=_,t.__v=null,m||i)if(K&&K.then){if(t.__u|=128|m,i){for(~(ne=i.indexOf(l||void 0))||
(ne=i.length);(me=i[ne-1])&&me.nodeType==8;)ne--;for(;ne<i.length;ne++)if(me=i[ne])if(i[ne]=null,de){if(me==Lt)break}else{
if(me.nodeType!=8)break;me.data.startsWith("$s")&&(Lt=je(de=me))}}if(!de){for(;l&&l.nodeType==8&&l.nextSibling;)l=l.nextSibling;
de=l}(d=je(de=t.__c.__z||(t.__c.__z=de)))?(t.__e=de,l=d):t.__e=l,l=l&&l.nextSibling}else i&&i.some(ue);else t.__e=n.__e;
t.__k||(t.__k=n.__k||[]),t.__k.some(function(It){It&&(It.__=t)}),K&&K.then||Kt(t),(d=n.__c)&&d.__v!=t&&((t.__c=d).__v=t),
T.__e(K,t,n)}}else l=t.__e=so(n.__e,t,n,s,r,i,a,m,c,e);return(d=T.diffed)&&d(t),l}function je(e,t){if(e&&e.nodeType==8&&
e.data.startsWith("$s"))for(var n=1;e=e.nextSibling;){if(e.nodeType==8){if(e.data.startsWith("$s"))n++;else if(e.data.startsWith(
"/$s")&&!--n)return e}t&&t.push(e)}}function Kt(e){e&&(e.__c&&(e.__c.__g|=4),e.__k&&e.__k.some(Kt))}function Vt(e,t,n){for(var s=0;s<
n.length;)ct(n[s++],n[s++],n[s++]);T.__c&&T.__c(t,e),e.some(function(r){try{e=r.__h,r.__h=[],e.some(function(i){i.call(r)})}catch(i){
T.__e(i,r.__v)}})}function so(e,t,n,s,r,i,a,l,m,c){var d,f,_,u,g,R,v,N,x=n.props||De,L=t.props,M=t.type;if(M=="svg"?r="h\
ttp://www.w3.org/2000/svg":M=="math"?r="http://www.w3.org/1998/Math/MathML":r||(r="http://www.w3.org/1999/xhtml"),i){for(d=
0;d<i.length;d++)if((g=i[d])&&(M?g.localName==M:g.nodeType==3)){e=g,i[d]=null;break}}if(!e){if(N=c.ownerDocument||document,
!M)return N.createTextNode(L);e=N.createElementNS(r,M,L.is?L:c),l&&(T.__m&&T.__m(t,i),l=!1),i=null}if(M){if(c=M=="templa\
te"&&e.content||e,i=M=="textarea"&&L.defaultValue!=null?null:i&&Ht.call(c.childNodes),!l&&i)for(x={},d=0;d<e.attributes.
length;d++)x[(g=e.attributes[d]).name]=g.value;for(d in x)g=x[d],d=="dangerouslySetInnerHTML"?_=g:d=="children"||d in L||
d=="value"&&"defaultValue"in L||d=="checked"&&"defaultChecked"in L||Le(e,d,null,g,r);for(d in L)g=L[d],d=="children"?u=g:
d=="dangerouslySetInnerHTML"?f=g:d=="value"?R=g:d=="checked"?v=g:l&&typeof g!="function"||x[d]===g||Le(e,d,g,x[d],r);f?(l||
_&&(f.__html==_.__html||f.__html==e.innerHTML)||(e.innerHTML=f.__html),t.__k=[]):(_&&(e.textContent=""),(M=="foreignObje\
ct"||r=="http://www.w3.org/1998/Math/MathML"&&eo.test(M))&&(r="http://www.w3.org/1999/xhtml"),zt(c,u,t,n,s,r,i,a,i?i[0]:
n.__k&&pe(n,0),l,m),i&&i.some(ue)),l&&M!="textarea"||(d="value",M=="progress"&&R==null?e.removeAttribute(d):R==null||R===
e[d]&&(M!="progress"||R)||Le(e,d,R,x[d],r),d="checked",v!=null&&v!=e[d]&&Le(e,d,v,x[d],r))}else x===L||l&&e.data==L||(e.
data=L);return e}function ct(e,t,n,s){try{typeof e=="function"?t?t.__x=e(t)||1:s&&(s=s.__c||s.__e)&&(t=s.__x)&&(s.__x=null,
typeof t=="function"?t():e(null)):e.current=t}catch(r){T.__e(r,n)}}function dt(e,t,n){var s,r,i,a;if(T.unmount&&T.unmount(
e),!(s=e.ref)||s.current&&s.current!=e.__e||ct(s,null,t,e),s=e.__c){if(s.componentWillUnmount)try{s.componentWillUnmount()}catch(l){
T.__e(l,t)}s.__P=s.__n=null}if(s=e.__k)for(a=0;a<s.length;a++)s[a]&&dt(s[a],t,typeof e.type!="function"||n&&!e.props.__P);
n||((s=e.__c)&&(s=s.__z)&&(r=je(s,i=[]))&&(s==e.__e&&i.some(ue),ue(r),ue(s)),ue(e.__e)),e.__e=e.__c=e.__=null}function ro(e,t,n){
return this.constructor(e,n)}function Jt(e,t){var n,s,r,i;T.__&&T.__(e,t),t.nodeType==9&&(t=t.documentElement),s=(n=e&&32&
e.__u)?null:t.__k,t.__k=Oe(p,{children:[e]}),r=[],i=[],lt(t,t.__k,s||De,De,t.namespaceURI,s?null:t.firstChild?Ht.call(t.
childNodes):null,r,s?s.__e:t.firstChild,n,i),Vt(r,t.__k,i),t.__k.props.children=null}function Yt(e){function t(n){var s,r;return this.getChildContext||(s=new Set,(r={})[t.__c]=this,this.getChildContext=function(){
return r},this.shouldComponentUpdate=function(i){this.props.value!=i.value&&s.forEach(function(a){a.__g|=4,it(a)})},this.
sub=function(i){s.add(i);var a=i.componentWillUnmount;i.componentWillUnmount=function(){s.delete(i),a&&a.call(i)}}),n.children}
return t.__c="__cC"+Dt++,t.__=e,t.Provider=(t.Consumer=function(n,s){return n.children(s)}).contextType=t,t}T={__e:function(e,t,n,s){for(var r,i,a;t=t.__;)if((r=t.__c)&&(t=r.__v)&&!(1&r.__g)){r.__g|=4;try{if((a=(i=r.constructor)&&
i.getDerivedStateFromError)&&r.setState(i.getDerivedStateFromError(e)),r.componentDidCatch&&(r.componentDidCatch(e,s||{}),
a=1),a&&8&r.__g)return void(r.__g|=2)}catch(l){e=l}}throw Fe=0,e}},Bt=0,Xn=function(e){return e!=null&&e.constructor===Ae},
Be.prototype.setState=function(e,t){var n=this.__s;n&&n!=this.state||(n=this.__s=fe({},this.state)),typeof e=="function"&&
(e=e(fe({},n),this.props)),e&&(fe(n,e),this.__v&&(t&&this.__k.push(t),it(this)))},Be.prototype.forceUpdate=function(e){this.
__v&&(this.__g|=4,e&&this.__h.push(e),it(this))},Be.prototype.render=p,oe=[],Fe=0,jt=function(e,t){return e.__v.__b-t.__v.
__b},Ie=Symbol(),Ft=/(PointerCapture)$|Capture$/i,at=0,rt={},Dt=0;var sn,H,Zt,mt=Object.is,He=0,rn=[],We=[],I=T,Qt=I.__r,Xt=I.diffed,en=I.__c,tn=I.unmount;function Pe(e){var t=sn++;I.__h&&
I.__h(H,t,He||e),He=0;var n=H.__H||(H.__H={__:[],__h:[]});return n.__[t]||(n.__[t]={})}function y(e){return He=1,io(cn,e)}
function io(e,t,n){var s,r=Pe(2);return r.t=e,r.__c||(r.__=[n?n(t):cn(void 0,t),function(i){var a=(r.__N||r.__)[0],l=r.t(
a,i);mt(a,l)||(r.__N=[l,r.__[1]],r.__c.setState({}))}],r.__c=H,H.__f||(H.__f=!0,H.shouldComponentUpdate=(s=H.shouldComponentUpdate,
function(i,a,l){var m=this.__H;if(!m)return!0;var c=!1,d=this.props!=i;if(m.__.some(function(_){_.__N&&(c=!0,mt(_.__[0],
_.__N[0])||(d=!0))}),s){var f=s.call(this,i,a,l);return c?f||d:f}return!c||d}))),r.__}function X(e,t){var n=Pe(3);!I.__s&&
ft(n.__H,t)&&(n.__P=!0,n.__=e,n.u=t,H.__H.__h.push(n))}function an(e,t){var n=Pe(4);!I.__s&&ft(n.__H,t)&&(n.__P=!1,n.__=
e,n.u=t,H.__h.push(n))}function ze(e){return He=5,ao(function(){return{current:e}},[])}function ao(e,t){var n=Pe(7);return ft(n.__H,t)&&(n.__=e(),n.__H=t),n.__}function _e(e){var t=H.context[e.__c],n=Pe(9);return n.c=e,t?(n.__==null&&(n.__=!0,t.sub(H)),t.props.value):e.__}function ln(e){for(var t,n=[],s=function(){try{Ne(t)}catch(r){e?I.__e(r,{__:(t=t.__P)&&t.__v}):(t.__c=function(){throw r},
n.push(t))}};t=We.shift();)s();We=n}function lo(){var e;do for(ln(1);e=rn.shift();){var t=e.__H;if(e.__P&&t)try{t.__h.some(
Ne),t.__h.some(ut),t.__h=[]}catch(n){t.__h=[],I.__e(n,e.__v)}}while(We.length)}I.__k=ln,I.__r=function(e){Qt&&Qt(e);var t=e.
__c,n=t.__H;n&&(H==t?t.__h=[]:(n.__h.some(Ne),n.__h.some(ut)),n.__h=[],n.__.some(function(s){s.__N&&(s.__=s.__N),s.u=s.__N=
void 0})),H=t,sn=0},I.diffed=function(e){Xt&&Xt(e);var t=e.__c;t&&t.__H&&(t.__H.__h.length&&on(rn.push(t)),t.__H.__.some(
function(n){n.u&&(n.__H=n.u)})),H=null},I.__c=function(e,t){t.some(function(n){try{n.__h.some(Ne),n.__h=n.__h.filter(function(s){
return!s.__||ut(s)})}catch(s){n.__h=[function(){throw s}]}}),en&&en(e,t)},I.unmount=function(e){tn&&tn(e);var t,n,s=e.__c;
s&&s.__H&&(s.__H.__.some(function(r){try{if(r.__P&&r.__c){if(n===void 0){for(n=e.__;n&&(!n.__c||!n.__c.__P);)n=n.__;n=n&&
n.__c}r.__P=n,on(We.push(r))}else Ne(r)}catch(i){t=i}}),s.__H=void 0,t&&I.__e(t,s.__v))};var nn=typeof requestAnimationFrame==
"function";function co(e){var t=function(){clearTimeout(n),nn&&cancelAnimationFrame(s),setTimeout(e)},n=setTimeout(t,35),
s=nn&&requestAnimationFrame(t)}function on(e){e!=1&&Zt==I.requestAnimationFrame||((Zt=I.requestAnimationFrame)||co)(lo)}
function Ne(e){var t=e.__c;typeof t=="function"&&(e.__c=void 0,t())}function ut(e){e.__c=e.__()}function ft(e,t){return!e||
e.length!=t.length||t.some(function(n,s){return!mt(n,e[s])})}function cn(e,t){return typeof t=="function"?t(e):t}var j=await(await fetch("settings.json")).json(),ee={get:()=>sessionStorage.getItem("token")??"",set:e=>sessionStorage.setItem(
"token",e)},G=class extends Error{constructor(n,s){super(n);this.status=s}status;get transient(){return this.status===0||
this.status===429||this.status>=500}},mo=15e3;async function ye(e,t,n){let s=new Headers(t&&{"Content-Type":"application\
/json"});ee.get()&&s.set("Authorization","Bearer "+ee.get());let r,i;try{r=await fetch(e,{method:t?"POST":"GET",body:JSON.
stringify(t),headers:s,redirect:"error",signal:AbortSignal.any([n,AbortSignal.timeout(mo)])}),i=await r.text()}catch{throw new G(
"the server does not answer",0)}if(r.ok)return i;if(r.status===401&&e.startsWith("/")&&dispatchEvent(new Event("refused")),
r.headers.get("Content-Type")?.includes("json")){let{message:a,detail:l}=JSON.parse(i);i=a??l??i}throw new G(i.trim(),r.
status)}var pt=0,dn=e=>{pt=j.nodes.indexOf(e)};async function Ge(e,t,n){let s=pt;try{return JSON.parse(await ye(j.nodes[s]+
e,t,n))}catch(r){throw r instanceof G&&r.transient&&!n.aborted&&(pt=(s+1)%j.nodes.length),r}}async function h(e,t,n,s){let r="\
/tidemark.v1."+e;return s===void 0?Ge(r,t,n):JSON.parse(await ye(s+r,t,n))}var Ke=(...e)=>t=>{if(!(t instanceof G&&e.includes(
t.status)))throw t};function se(e,t={}){let n=new URLSearchParams(Object.entries(t).filter(s=>!!s[1]));return`#/${e}${n.size?"?"+n:""}`}var q=(e,t)=>{
location.hash=se(e,t)};function mn(){let[e,t]=y(location.hash);X(()=>{let r=()=>t(location.hash);return r(),addEventListener(
"hashchange",r),()=>removeEventListener("hashchange",r)},[]);let[,n,s]=/^#\/([^?]*)\??(.*)/.exec(e)??[];return{page:n||"\
overview",params:Object.fromEntries(new URLSearchParams(s))}}var uo=Symbol.for("pv"),fo=0;function o(e,t,n,s,r,i){t||(t={});var a,l,m=t;if("ref"in m&&typeof e!="function")for(l in m={},t)l=="ref"?a=t[l]:m[l]=t[l];
var c={type:e,props:m,key:n,ref:a,__k:null,__:null,__b:0,__e:null,__c:null,constructor:uo,__v:--fo,__i:-1,__u:0};return(r||
i)&&(c.__source=r,c.__self=i),T.vnode&&T.vnode(c),c}var F=50,O=e=>o("span",{class:`badge ${e.tone??""}`,children:e.children}),C=e=>o("p",{class:`note ${e.tone??""}`,role:e.
tone==="bad"?"alert":"status",children:e.children}),$=({of:e})=>e?o("time",{dateTime:e,title:e,children:[e.slice(0,19).replace(
"T"," ")," UTC"]}):o(p,{children:"\u2013"}),V=({id:e})=>o("a",{href:se("timeline",{id:e}),children:e}),J=e=>o("a",{href:se(
"message",{timeline:e.timeline,seq:e.seq}),children:e.children??`#${e.seq}`}),b=e=>o("section",{"aria-label":e.title,children:[
o("div",{class:"row heading",children:[o("h2",{children:e.title}),o("div",{class:"row",children:e.tools})]}),e.children]}),
Y=e=>o("button",{type:"button","aria-pressed":e.on,onClick:()=>e.set(!e.on),children:e.children}),he=({of:e})=>o("dl",{children:Object.
entries(e).map(([t,n])=>n?o(p,{children:[o("dt",{children:t}),o("dd",{children:n})]},t):null)});function S({of:{data:e,error:t},
children:n}){let s=t instanceof G?t:void 0;return o(p,{children:[t&&o(C,{tone:s?.status===403?"warn":"bad",children:[t.message,
s?.transient&&". Trying again",e!==void 0&&". What follows is the last answer","."]}),e!==void 0?n(e):!t&&o("p",{class:"\
soft","aria-busy":"true",children:"Loading\u2026"})]})}function A({name:e,rows:t,columns:n,empty:s="None.",id:r}){if(!t.
length)return o("p",{class:"soft",children:s});let i=Object.entries(n);return o("div",{class:"scroll",role:"group","aria\
-label":e,tabIndex:0,children:o("table",{"aria-label":e,children:[o("thead",{children:o("tr",{children:i.map(([a])=>o("t\
h",{scope:"col",children:a}))})}),o("tbody",{children:t.map((a,l)=>o("tr",{children:i.map(([m,c])=>o("td",{"data-label":m,
children:o("div",{children:c(a)})}))},r?.(a)??l))})]})})}function W(...e){let t=JSON.stringify(e),[n,s]=y({key:t,tokens:[]}),
r=n.key===t?n.tokens:[],i=a=>(a||r.length>0)&&o("div",{class:"row",children:[o("button",{disabled:!r.length,onClick:()=>s(
{key:t,tokens:r.slice(0,-1)}),children:"Previous"}),o("button",{disabled:!a,onClick:()=>s({key:t,tokens:[...r,a]}),children:"\
Next"}),o("span",{class:"soft",role:"status",children:["Page ",r.length+1]})]});return{token:r.at(-1)??"",buttons:i}}var _t=e=>Object.
fromEntries(new FormData(e)),ht=({fields:e,values:t={}})=>o(p,{children:Object.entries(e).map(([n,{label:s,hint:r,...i}])=>o(
"label",{children:[s,o("input",{name:n,defaultValue:t[n],placeholder:r,required:i.required,type:i.type,autocomplete:"off",
autocapitalize:"off",spellcheck:!1})]},n+t[n]))}),D=e=>o("form",{class:"row",onSubmit:t=>(t.preventDefault(),e.send(_t(t.
currentTarget))),children:[o(ht,{fields:e.fields,values:e.values}),o("button",{class:"primary",children:e.button})]});var re=Yt(null),ie=e=>_e(re).caller.verbs.includes(e);function E({verb:e,label:t,...n}){let{caller:s,ask:r}=_e(re);if(e&&
!s.verbs.includes(e))return null;let i=t&&`${t}: ${n.title}`;return o("button",{"aria-label":i,onClick:()=>r(n),children:t??
n.title})}function po(e){return e instanceof G&&e.transient?`The outcome is unknown: ${e.message}. Look before you repea\
t it.`:`Failed: ${e.message}.`}function un({action:e,closed:t}){let n=ze(null),[s]=y(()=>new AbortController),[r,i]=y({}),
[a,l]=y(),[m,c]=[a?.tone==="",a?.tone==="good"];an(()=>n.current.showModal(),[]),X(()=>()=>s.abort(),[]);async function d(f){
if(f.preventDefault(),!(m||c)){l({tone:"",text:"Waiting for the cluster. Closing this does not undo what was sent."});try{
l({tone:"good",text:await e.run(s.signal,r)})}catch(_){l({tone:"bad",text:po(_)})}dispatchEvent(new Event("acted"))}}return o(
"dialog",{ref:n,"aria-labelledby":"action","aria-describedby":"effect",onClose:t,children:o("form",{onSubmit:d,onInput:f=>i(
_t(f.currentTarget)),children:[o("h2",{id:"action",children:e.title}),o("p",{id:"effect",children:e.effect}),o(ht,{fields:e.
fields??{}}),o("h3",{children:"On the command line"}),o("pre",{children:e.command(r)}),o("div",{"aria-live":"polite",children:a&&
o(C,{tone:a.tone,children:a.text})}),o("div",{class:"row",children:[o("button",{type:"button",onClick:()=>n.current.close(),
children:a?"Close":"Cancel"}),e.run&&o("button",{class:"primary","aria-disabled":m||c,children:"Confirm"})]})]})})}var Z=3e3;async function gt(e,t){for(e&&await new Promise(n=>setTimeout(n,e));document.hidden;)await new Promise(n=>document.
addEventListener("visibilitychange",n,{once:!0,signal:t}));t.aborted&&await new Promise(()=>{})}function k(e,t=[],n=0){let s=JSON.
stringify(t),[r,i]=y({}),[a,l]=y(0);return X(()=>{let m=new AbortController,{signal:c}=m;addEventListener("acted",()=>l(
a+1),{signal:c});let d=r.key===s?r.data:void 0;return(async()=>{for(let f=0;;){await gt(f,c);let _;if(await e(c,d).then(
u=>d=u,u=>_=u),c.aborted||(i({key:s,data:d,error:_}),f=_?_ instanceof G&&_.transient?Z:0:n,!f))return}})(),()=>m.abort()},
[s,n,a]),r.key===s?r:{}}var _o=new TextEncoder,Ds=new TextDecoder,we=e=>_o.encode(e);function ve(e){let t="";for(let n of typeof e=="string"?we(
e):e)t+=String.fromCharCode(n);return btoa(t)}function Ve(e=""){let t=atob(e),n=new Uint8Array(t.length);for(let s=0;s<n.
length;s++)n[s]=t.charCodeAt(s);return n}function bt(e){return e.length/4*3-(e.endsWith("==")?2:e.endsWith("=")?1:0)}function yt(e){let[t="",n=""]=/\.(\d+)/.exec(e)??[];return BigInt(Date.parse(e.replace(t,"")))*1000000n+BigInt(n.padEnd(
9,"0").slice(0,9))}function fn(e,t){for(let n=0,s=Math.min(e.length,t.length);n<s;n++)if(e.charCodeAt(n)!==t.charCodeAt(n))return e.codePointAt(
n)-t.codePointAt(n);return e.length-t.length}var pn=e=>ve(e).replaceAll("+","-").replaceAll("/","_").replaceAll("=",""),Se=()=>pn(crypto.getRandomValues(new Uint8Array(
32))),wt=async e=>new Uint8Array(await crypto.subtle.digest("SHA-256",we(e))),_n={client_id:j.oidc_client_id,redirect_uri:location.
origin+location.pathname};async function hn(){let t=await(await fetch(j.oidc_issuer.replace(/\/$/,"")+"/.well-known/open\
id-configuration")).json();if(t.issuer!==j.oidc_issuer)throw new Error("the provider names another issuer");return t}async function gn(){
let e={state:Se(),verifier:Se(),hash:location.hash};sessionStorage.setItem("attempt",JSON.stringify(e));let t=new URL((await hn()).
authorization_endpoint),n={..._n,response_type:"code",scope:"openid",state:e.state,code_challenge:pn(await wt(e.verifier)),
code_challenge_method:"S256"};for(let[s,r]of Object.entries(n))t.searchParams.set(s,r);location.assign(t)}async function bn(){
let e=new URLSearchParams(location.search);if(!e.has("state"))return;let t=JSON.parse(sessionStorage.getItem("attempt")??
"{}");if(sessionStorage.removeItem("attempt"),history.replaceState(null,"",location.pathname+(t.hash??"")),e.get("state")!==
t.state)throw new Error("this tab has not begun that sign-in");let n=e.get("code");if(!n)throw new Error(`the provider s\
ays ${e.get("error")}`);let s=new URLSearchParams({..._n,grant_type:"authorization_code",code:n});s.set("code_verifier",
t.verifier);let r=await(await fetch((await hn()).token_endpoint,{method:"POST",body:s})).json();if(!r.access_token)throw new Error(
`the provider says ${r.error}`);ee.set(r.access_token)}var ho=new Intl.NumberFormat("en",{maximumSignificantDigits:3}),w=e=>BigInt(e).toLocaleString("en"),z=(e,t)=>`${w(e)} ${t}${Number(
e)===1?"":"s"}`,ke=e=>Number.isFinite(e)?ho.format(e):"\u2013";function B(e){let[t,n]=[Number(e),0];for(;t>=1e3&&n<5;n++)
t/=1024;return Number.isFinite(t)?`${ke(t)} ${["B","KiB","MiB","GiB","TiB","PiB"][n]}`:"\u2013"}function U(e){let t=typeof e==
"number"?e:parseFloat(e??"");if(!Number.isFinite(t))return"\u2013";let s=[[86400,"d"],[3600,"h"],[60,"min"],[1,"s"]].find(
([r])=>Math.abs(t)>=r);return s?`${ke(t/s[0])} ${s[1]}`:`${ke(Math.round(t*1e5)/100)} ms`}var ae=e=>Array.from(atob(e),t=>t.
charCodeAt(0).toString(16).padStart(2,"0")).join("");function P(...e){let t=n=>/^[\w@%+=:,./-]+$/.test(n)?n:`'${n.replaceAll(
"'","'\\''")}'`;return["tidemark",...e.filter(n=>typeof n=="string").map(t)].join(" ")}var vt={Subject:e=>e.subject,Effect:e=>o(O,{tone:e.deny?"bad":"good",children:e.deny?"deny":"allow"}),Verbs:e=>e.verbs.join(
", "),Scope:e=>e.exact?`exactly ${e.scope}`:e.scope||"everywhere"};function go(e,t,n,s){let r=e.scope.split("{sub}").join(
t);if(!e.deny&&r!==e.scope&&t.includes("/"))return!1;let i=!e.exact&&s.startsWith(r.endsWith("/")?r:r+"/");if(r&&r!==s&&
!i)return!1;let a=s==="_audit/admin";return e.verbs.includes(n)&&(e.deny||!a)?!0:e.verbs.includes("admin")||a&&e.verbs.includes(
"audit")}async function bo(e,t){let n=async(i,a)=>(await h("AccessService/ListAccess",{kind:i,owner:a,page_size:1e3},t)).
records,s=(await n("ACCESS_KIND_ROLE_ASSIGNMENTS",e)).map(i=>"role:"+i.role_assignment.role);return(await Promise.all([e,
"role:everyone",...s].map(i=>n("ACCESS_KIND_GRANTS",i)))).flat().map(i=>i.grant)}function yo({principal:e,verb:t="read",
timeline:n=""}){let[s,{caller:r}]=[ie("admin"),_e(re)],i=e??r.principal,a=k(async l=>({can:(await h("AccessService/Can",
{principal:e,timeline:n},l)).verbs.includes(t),grants:s&&!i.startsWith("_")?await bo(i,l):void 0}),[e,t,n]);return o(S,{
of:a,children:({can:l,grants:m})=>o(p,{children:[o(C,{tone:l?"good":"warn",children:[l?"Yes":"No",": ",i," ",l?"has":"la\
cks"," ",t," on ",n||"the cluster","."]}),m?o(A,{name:"Reasons",rows:m.filter(c=>go(c,i,t,n)),columns:vt,empty:"No grant\
 applies."}):o("p",{class:"soft",children:"Only an admin sees the grants behind this."}),o("p",{class:"soft",children:"E\
verything is denied unless a grant allows it. A grant that denies wins, even over admin."}),o("pre",{children:P("can",t,
n||!1,e&&`--principal=${e}`)})]})})}var yn=({params:e})=>o(b,{title:"Who may do what, and why",children:[o(D,{fields:{principal:{
label:"Can principal",hint:"you"},verb:{label:"do verb",hint:"read",required:!0},timeline:{label:"on timeline",hint:"the\
 whole cluster"}},values:e,button:"Ask",send:t=>q("access",t)}),e.verb&&o(yo,{...e})]});async function Ye(e,t){let{unconfirmed_members:n}=await h("AccessService/ChangeAccess",e,t);return n.length?`It is in fo\
rce, but not yet on ${n.join(", ")}.`:"It is in force on all members."}function Je(e){let{token:t,buttons:n}=W(),s=k(r=>h(
"AccessService/ListAccess",{kind:e.kind,page_size:F,page_token:t},r),[t]);return o(b,{title:e.title,tools:e.tools,children:[
o(S,{of:s,children:({records:r})=>o(A,{name:e.title,rows:r.map(i=>i[e.field]),columns:e.columns})}),n(s.data?.next_page_token)]})}
var wn=e=>(e.verbs??"").split(/[\s,]+/).filter(Boolean),wo=o(E,{title:"Grant verbs",effect:"The subject is a principal, \
or role:NAME. For the whole cluster use the command line.",fields:{subject:{label:"Subject",required:!0},verbs:{label:"V\
erbs",hint:"read,tail",required:!0},scope:{label:"Scope",hint:"conv/",required:!0}},command:e=>P("grant",e.subject||"SUB\
JECT",wn(e).join()||"VERBS",e.scope||"SCOPE"),run:(e,t)=>Ye({grant:{subject:t.subject,verbs:wn(t),scope:t.scope}},e)}),vo=e=>o(
E,{label:"Revoke",title:`Revoke ${e.verbs.join(", ")} of ${e.subject}`,effect:e.deny?"What other grants allow is then al\
lowed again.":"Streams that depend on it end.",command:()=>P("revoke",e.subject,e.verbs.join(),e.scope||"--everywhere",e.
exact&&"--exact",e.deny&&"--deny"),run:t=>Ye({revoke:e},t)}),So=o(E,{title:"Create a key",effect:"This page makes the ke\
y, and shows it once. The cluster gets only its hash.",fields:{name:{label:"Name",required:!0},principal:{label:"Princip\
al",required:!0},hours:{label:"Lifetime in hours",hint:"2160",required:!0}},command:e=>P("key","create",e.name||"NAME",`\
--principal=${e.principal||"PRINCIPAL"}`,`--lifetime=${e.hours||"N"}h`),run:async(e,{name:t,principal:n,hours:s})=>{if(!isSecureContext)
throw new Error("the browser computes hashes only with https, or on localhost");let[r,i]=["tmk_"+Se(),`${Math.round(Number(
s)*3600)}s`],a={name:t,principal:n,lifetime:i,hash:ve(await wt(r))};return`${await Ye({create_key:a},e)} The key is ${r}`}}),
ko=({params:e})=>o(p,{children:[o(yn,{params:e}),ie("admin")?o(p,{children:[o(Je,{title:"Grants",kind:"ACCESS_KIND_GRANT\
S",field:"grant",tools:wo,columns:{...vt,Actions:vo}}),o(Je,{title:"Keys",kind:"ACCESS_KIND_KEYS",field:"key",tools:So,columns:{
Name:t=>t.name,Principal:t=>t.principal,Issued:t=>o($,{of:t.issued_at}),Expires:t=>t.expires_at?o($,{of:t.expires_at}):"\
never",Actions:({name:t})=>o(E,{label:"Revoke",title:`Revoke the key ${t}`,effect:"It stops working, and its streams end\
.",command:()=>P("key","revoke",t),run:n=>Ye({revoke_key:t},n)})}}),o("div",{class:"columns",children:[o(Je,{title:"Role\
s",kind:"ACCESS_KIND_ROLE_ASSIGNMENTS",field:"role_assignment",columns:{Principal:t=>t.principal,Role:t=>t.role}}),o(Je,
{title:"Revoked credentials",kind:"ACCESS_KIND_REVOCATIONS",field:"revocation",columns:{Principal:t=>t.principal,"Issued\
 up to":t=>o($,{of:t.not_before})}})]})]}):o("p",{class:"soft",children:"The lists of keys and grants need the verb admi\
n."})]}),vn=({params:e})=>_e(re).caller.method!=="anonymous"?o(ko,{params:e}):o(b,{title:"You have not signed in",children:[
o("p",{children:["Keys and grants need a cluster with certificates, and a principal. See ",o("code",{children:"docs/secu\
rity.md"}),"."]}),o("div",{children:o("button",{onClick:()=>dispatchEvent(new Event("refused")),children:"Sign in"})})]});var $e=class{#e;constructor(t){this.#e=Array.from(t,n=>n.charCodeAt(0))}raw(t){for(let n of t)this.#e.push(n);return this}fixed(t,n){
let s=atob(t??"");for(let r=0;r<n;r++)this.#e.push(s.charCodeAt(r)||0);return this}u32(t){return this.#e.push(t>>>24,t>>>
16,t>>>8,t),this}u64(t=0n){let n=BigInt(t);return this.u32(Number(BigInt.asUintN(32,n>>32n))).u32(Number(BigInt.asUintN(
32,n)))}text(t=""){let n=we(t);return this.u32(n.length).raw(n)}async hash(t){return ve((await Sn(new Uint8Array(this.#e))).
subarray(0,t))}};async function Sn(e){let t=globalThis.process?.getBuiltinModule?.("node:crypto");return t?.hash?t.hash(
"sha256",e,"buffer"):new Uint8Array(await crypto.subtle.digest("SHA-256",e))}var kn=e=>new $e(`tidemark timeline 1
`).raw(we(e)).hash(16);async function xo(e){if(e.revision)return e.revision.original_content_hash??"";let t=Object.entries(
e.attributes??{}).sort(([s],[r])=>fn(s,r)),n=new $e(`tidemark content 1
`).text(e.sender).text(e.type).u32(t.length);for(let[s,r]of t)n.text(s).text(r);return e.client_time?n.raw([1]).u64(yt(e.
client_time)):n.raw([0]),n.raw(await Sn(Ve(e.payload))).hash(32)}async function To(e,t){let{source:n,revises:s}=t;if(!n&&
s?.compacted)return t.digest??"";let r=new $e(`tidemark ${n?"reference":s?"revision":"message"} 1
`);return r.fixed(e,16).u64(t.seq_id).u64(t.server_time?yt(t.server_time):1n<<63n).text(t.message_id),n?r.text(n.timeline).
u64(n.seq_id).fixed(n.digest,16):s?r.text(t.sender).u64(s.seq_id).u64(s.revision).fixed(s.content_hash,32):r.fixed(await xo(
t),32).raw([0]),r.hash(16)}async function xn(e,t){let n=await To(e,t).catch(()=>"");return!!n&&n===t.digest}var Tn=2e3,le=e=>o(Y,{...e,children:"Show payloads"});function St(e){let t;try{t=new TextDecoder("utf-8",{fatal:!0}).decode(
Ve(e))}catch{t="0x"+ae(e)}return t.length>Tn?`${t.slice(0,Tn)}\u2026 (${B(bt(e))})`:t}var Ze=e=>Object.entries(e).map(([
t,n])=>`${t}=${n}`).join(`
`);function Co({of:{timeline:e,source:t,revision:n,revises:s}}){let r=s?.compacted?"compacted":s?.superseded?"superseded":
s?.gone&&"trimmed";return o(p,{children:[t&&o("div",{children:t.gone?`From ${t.timeline} #${t.seq_id}, which was trimmed\
 or deleted`:o(p,{children:["From ",o(J,{timeline:t.timeline,seq:t.seq_id,children:[t.timeline," #",t.seq_id]})]})}),s&&
!s.compacted&&o("div",{children:[s.redacted?"Redacts ":"Edits ",o(J,{timeline:t?.timeline??e,seq:s.seq_id})]}),r&&o(O,{children:r}),
n&&o(O,{tone:"warn",children:n.redacted?"redacted":`revision ${n.revision}`})]})}var xe=({of:e,shown:t})=>o(p,{children:[
o(Co,{of:e}),t?o(p,{children:[o("div",{class:"payload",children:St(e.payload)}),o("div",{class:"payload soft",children:Ze(
e.attributes)})]}):e.payload&&o("div",{class:"soft",children:["masked, ",B(bt(e.payload))]})]});var Qe="_audit/admin",kt=async(e,t,n)=>await h("TimelineService/Read",{timeline:Qe,limit:t,...e?{before_seq_id:e}:{newest:!0}},
n).catch(Ke(404))??null,xt=o("p",{class:"soft",children:"There is no audit trail. Only a cluster with certificates keeps\
 one."}),Tt={SeqId:e=>e.seq_id,Time:e=>o($,{of:e.server_time}),Who:e=>o(p,{children:[e.sender,o("br",{}),o("small",{class:"\
soft",children:[e.attributes.how," ",e.attributes.from]})]}),Act:e=>e.type,Outcome:({attributes:{outcome:e}})=>o(O,{tone:e===
"done"?"good":e==="begun"?"":"warn",children:e}),Detail:e=>St(e.payload)};async function Cn(e,t){if(!isSecureContext)throw new Error(
"Not verified: the browser computes hashes only with https, or on localhost");for(let n of t.messages){if(n.revision||n.
revises||n.source||!await xn(e,n))throw new Error(`The digest chain is broken at #${n.seq_id}`);e=n.digest}return e}function Ao(){
let[e,t]=y(""),n=k(async s=>{let r=(await h("TimelineService/GetTimeline",{timeline:Qe},s)).timeline,i=r.first_seq_id===
"1"?await kn(Qe):r.trimmed_digest;for(let a=Number(r.first_seq_id),l=Number(r.last_seq_id);a<=l;){let m=Math.min(1e3,l-a+
1),c=await h("TimelineService/Read",{timeline:Qe,from_seq_id:String(a),limit:m},s);i=await Cn(i,c),a+=c.messages.length||
m,t(`Verified up to ${w(a-1)} of ${w(l)}.`),await gt(a<=l?500:0,s)}if(i!==r.digest)throw new Error("The digest chain doe\
s not end at the head");return r});return o(p,{children:[!n.data&&!n.error&&o("p",{class:"soft",children:e}),o(S,{of:n,children:s=>o(
C,{tone:"good",children:["The whole chain is intact, from #",s.first_seq_id," to #",s.last_seq_id,". It ends with ",o("c\
ode",{children:ae(s.digest)}),". Keep that elsewhere: whoever rewrites all disks can rewrite the chain."]})})]})}function An(){
let[e,t]=y(0),{token:n,buttons:s}=W(),r=k(async a=>{let l=await kt(n,F,a);return l?{...l,broken:await Cn(l.previous_digest,
l).then(()=>"",m=>m.message)}:null},[n]),i=r.data&&o("button",{onClick:()=>t(e+1),children:"Verify the whole trail"});return o(
b,{title:"Administrative acts",tools:i,children:[e>0&&o(Ao,{},e),o(S,{of:r,children:a=>a?o(p,{children:[a.broken?o(C,{tone:"\
bad",children:[a.broken,"."]}):o(C,{tone:"good",children:"This browser has verified the digests of the entries on this p\
age."}),o(A,{name:"Acts",rows:a.messages.toReversed(),columns:Tt})]}):xt}),s(r.data?.has_more?r.data.first_seq_id:void 0)]})}var No=500,Po=`tidemark backup full.tmb
tidemark backup --after full.tmb increment.tmb
tidemark backup verify full.tmb increment.tmb`;function Nn(){let{token:e,buttons:t}=W(),n=k(s=>kt(e,No,s),[e]);return o(
p,{children:[o(b,{title:"Backups and restores",children:[o(S,{of:n,children:s=>s?o(p,{children:[o("p",{class:"soft",children:[
"From #",s.first_seq_id," to #",s.last_seq_id," of the audit trail. The cluster knows that it has sent a backup, and not\
 that the file was kept."]}),o(A,{name:"Backups",columns:Tt,empty:"None in this part of the trail.",rows:s.messages.filter(
r=>r.type==="backup"||r.type==="restore").reverse()})]}):xt}),t(n.data?.has_more?n.data.first_seq_id:void 0)]}),o(b,{title:"\
Take one",children:[o("p",{children:["A backup has every message, so it goes to a file by the command line. See ",o("cod\
e",{children:"docs/backup.md"}),"."]}),o("pre",{children:Po})]})]})}function $o({timeline:e,appended:t,gone_seq_id:n,trimmed_first_seq_id:s,deleted_last_seq_id:r}){return t?o(p,{children:[
"appended ",o(J,{timeline:e,seq:t.seq_id})]}):n?`appended #${n}, which is gone`:s?`trimmed before #${s}`:`deleted up to \
#${r}`}async function Ro(e,t,n){let s=n&&!n.more?{position:n.position}:{now:!0},r=await Ge("/v1/changes",{prefix:e,...s},
t);return{changes:[...r.changes.toReversed(),...n?.changes??[]].slice(0,F),position:r.position,more:"position"in s&&!r.caught_up}}
async function Mo(e,t,n){let s=await Ge("/v1/changes",{prefix:e,position:t||void 0},n),[r,i]=[s.changes.slice(0,F),s.changes.
length>F];return{changes:r,position:i?r.at(-1).position:s.position,more:i||!s.caught_up}}function Pn({params:{prefix:e}}){
let[[t,n],[s,r]]=[y(!0),y(!1)],{token:i,buttons:a}=W(e,t),l=k((c,d)=>t?Ro(e,c,d):Mo(e,i,c),[e,t,i],t?Z:0);return o(p,{children:[
o(D,{fields:{prefix:{label:"Prefix"}},values:{prefix:e},button:"List",send:c=>q("changes",c)}),o(b,{title:t?"From now on\
, newest first":"From the oldest that is kept",tools:o(p,{children:[o(Y,{on:t,set:n,children:"Live"}),o(le,{on:s,set:r})]}),
children:[o(S,{of:l,children:({changes:c,more:d})=>o(p,{children:[t&&d&&o(C,{tone:"warn",children:"Changes come faster t\
han this page takes them. It skips some."}),o(A,{name:"Changes",rows:c,id:f=>f.position,empty:"No change yet.",columns:{
Timeline:f=>o(V,{id:f.timeline}),Change:$o,Time:f=>f.appended&&o($,{of:f.appended.server_time}),Sender:f=>f.appended?.sender,
Content:f=>f.appended&&o(xe,{of:f.appended,shown:s})}})]})}),!t&&a(l.data?.more?l.data.position:void 0)]})]})}function $n(e,t){let n=new Map;for(let[,s,r="",i]of e.matchAll(/^(?:tidemark_)?(\w+)(?:\{(.*)\})? (\S+)$/gm)){if(!t.test(
s))continue;let a=Array.from(r.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g),([,l,m])=>[l,m]);n.has(s)||n.set(s,[]),n.get(s).push(
{labels:Object.fromEntries(a),value:Number(i)})}return n}var ge=e=>e.reduce((t,n)=>t+n,0),Re=(e,t)=>e?.get(t)?.map(n=>n.
value)??[],Me=(e,t)=>e?.has(t)?ge(Re(e,t)):NaN,Te=({from:e,to:t},n)=>Math.max(0,ge(Re(t,n))-ge(Re(e,n)));function qe(e,t){
let n=new Map;for(let{from:a,to:l}of e)for(let[m,c]of[[l,1],[a,-1]])for(let{labels:d,value:f}of m.get(t+"_bucket")??[]){
let _=d.le==="+Inf"?1/0:Number(d.le);n.set(_,(n.get(_)??0)+c*f)}let s=.99*(n.get(1/0)??0),[r,i]=[0,0];for(let[a,l]of s>0?
[...n].sort(([m],[c])=>m-c):[]){if(l>=s)return a===1/0?r:r+(a-r)*(s-i)/(l-i);[r,i]=[a,l]}return NaN}var Rn=100,Ct=e=>Number(e.unsent_bytes)>=262144,Xe=e=>`${e.user}#${e.device}`;function qo({of:e}){let t=k(async n=>{let{
sessions:s}=await h("SessionService/ListSessions",{user:e.user},n),r=s.find(i=>i.device===e.device)?.subscriptions??[];return Promise.
all(r.map(async i=>{let a=await h("TimelineService/GetTimeline",{timeline:i.timeline},n).catch(Ke(403,404));return{...i,
head:a?.timeline.last_seq_id}}))},[Xe(e)]);return o(b,{title:`Position of ${Xe(e)}`,children:o(S,{of:t,children:n=>o(A,{
name:"Positions",rows:n,empty:"It follows no timeline.",columns:{Timeline:s=>o(V,{id:s.timeline}),"Pushed up to":s=>w(s.
last_seq_id),Head:s=>s.head?w(s.head):"empty, or not yours to read",Behind:s=>s.head&&w(BigInt(s.head)-BigInt(s.last_seq_id))}})})})}
function Eo({of:e}){let t=n=>e.sessions.filter(s=>s.gateway===n);return o(b,{title:"Gateways",children:o(A,{name:"Gatewa\
ys",rows:e.gateways,empty:"No gateway is attached.",columns:{Gateway:n=>n,State:n=>e.silent_gateways.includes(n)?o(O,{tone:"\
bad",children:"silent"}):o(O,{tone:"good",children:"answers"}),"Sessions listed":n=>t(n).length,Slow:n=>t(n).filter(Ct).
length,Unsent:n=>B(ge(t(n).map(s=>Number(s.unsent_bytes))))}})})}var Lo=({of:{user:e,device:t}})=>o(E,{verb:"admin",label:"\
Close",title:`Close the session of ${e}#${t}`,effect:"The device loses nothing, and may connect again. To keep it out, r\
evoke its credentials.",command:()=>P("session","close",e,t),run:async n=>(await h("SessionService/CloseSession",{user:e,
device:t},n)).found?"Its gateway was told to close it.":"The leader knows no such session."});function Mn({params:e}){let{
user:t,timeline:n}=e,[[s,r],[i,a]]=[y(!1),y()],l=k(m=>h("SessionService/ListSessions",{user:t,timelines:n?[n]:[],limit:Rn},
m),[t,n],Z);return o(p,{children:[o(D,{fields:{user:{label:"User"},timeline:{label:"Follows timeline"}},values:e,button:"\
List",send:m=>q("devices",m)}),o(S,{of:l,children:m=>o(p,{children:[o(Eo,{of:m}),i&&o(qo,{of:i}),o(b,{title:"Sessions",tools:o(
Y,{on:s,set:r,children:"Slow ones only"}),children:[m.truncated&&o(C,{tone:"warn",children:["These are ",Rn," of more. N\
ame a user or a timeline."]}),o(A,{name:"Sessions",rows:m.sessions.filter(c=>!s||Ct(c)),id:Xe,columns:{User:c=>c.user,Device:c=>c.
device,Gateway:c=>`${c.gateway}, by ${c.transport}`,App:c=>c.app_version,Age:c=>U(Number(c.age_millis)/1e3),Unsent:c=>o(
p,{children:[B(c.unsent_bytes)," ",Ct(c)&&o(O,{tone:"warn",children:"slow"})]}),Actions:c=>o("div",{class:"row",children:[
o("button",{"aria-label":`Position of ${Xe(c)}`,onClick:()=>a(c),children:"Position"}),o(Lo,{of:c})]})}})]})]})})]})}var qn=5*6e4,Io=5e3;async function et(e,t,n){let s=AbortSignal.any([e,AbortSignal.timeout(Io)]),r=await Promise.all(j.nodes.
map(async(a,l)=>{try{let m=await h("ClusterService/Status",{},s,a),c=n&&$n(await ye(a+"/metrics",void 0,s),n);return{path:a,
name:m.node_id,status:m,metrics:c}}catch(m){return{path:a,name:t?.[l]?.name??`node ${l+1}`,error:m.message}}})),i=te(r);
return i&&dn(r.find(a=>a.status===i).path),r}function te(e){let t=n=>2*Number(n.term)+ +(n.role==="leader");return e.flatMap(
n=>n.status??[]).sort((n,s)=>t(s)-t(n))[0]}function tt(e,t){let n=e.at(-1),s=l=>l.nodes[t].status?.started_at,r=e.find(l=>l.
nodes[t].metrics&&s(l)===s(n)),[i,a]=[r?.nodes[t].metrics,n.nodes[t].metrics];return i&&a&&r!==n?[{from:i,to:a,seconds:(n.
millis-r.millis)/1e3}]:[]}var Oo=65536,Bo=16384;async function En(e,t){let n=Se(),s=(i,a=e,l=t)=>Promise.all(a.map(m=>h("ClusterService/Audit",{audit_id:n,
...i},l,m.path)));async function r(i){await s({arm:i}),await s({advance:i},e.slice(0,1));let[a,l,m,c]=["",Oo,0,0];for(;;){
let d=await s({part:{after_key:a,max_records:l}}),f=d[0];if(d.every(_=>_.digest===f.digest&&_.records===f.records&&_.more===
f.more)){if([a,m,c]=[f.last_key,m+Number(f.records),c+Number(f.bytes)],!f.more)break}else if(l>1)l/=2;else{let _=d.map((u,g)=>`${e[g].
name} has ${u.last_is||"nothing"}`);throw new Error(`the nodes differ: ${_.join("; ")}. See docs/runbooks.md#tidemarknod\
esdiffer`)}}return`No difference: ${z(e.length,"node")} with the same ${z(m,"record")} (${B(c)}) at log index ${w(i)}.`}
try{for(let i=256;;i*=4){let a=(await s({end:!0})).map(l=>Number(l.applied_index));try{return await r(String(Math.max(...a)+
i))}catch(l){if(!(l instanceof G)||![400,409].includes(l.status)||i>=Bo)throw l}}}finally{await s({end:!0},e,new AbortController().
signal).catch(()=>{})}}var Ee=e=>e.role==="MEMBER_ROLE_VOTER",At=e=>o(A,{name:"Members",rows:e.members,id:t=>t.node_id,columns:{Member:t=>o("st\
rong",{children:t.node_id}),Role:t=>t.leader?"leader":Ee(t)?"voter":"non-voter",State:t=>o(O,{tone:t.reachable?"good":"b\
ad",children:t.reachable?"reachable":"unreachable"}),Applied:t=>t.reachable&&w(t.applied_index),Lag:t=>t.reachable&&w(t.
lag),Clock:t=>t.clock_error&&`${U(t.clock_offset)} \xB1 ${U(t.clock_error)}`,Raft:t=>t.raft_address,...e.actions?{Actions:e.
actions}:{Version:t=>t.version}}}),Ln=async(e,t)=>`${(await h("ClusterService/TransferLeadership",{node_id:e},t)).leader_id}\
 leads now.`;async function In(e,t){let{members:n}=await h("ClusterService/RemoveMember",{node_id:e},t);return`${e} is r\
emoved. The members are ${n.map(s=>s.node_id).join(", ")}.`}function jo({member:e,members:t,node:n}){let s=e.node_id,r=t.
find(i=>i.reachable&&i!==e)?.client_address??"HOST:PORT";return o("div",{class:"row",children:[!Ee(e)&&o(E,{label:"Promo\
te",title:`Promote ${s}`,effect:"It gets a vote. It must have caught up.",command:()=>P("member","promote",s),run:i=>h("\
ClusterService/PromoteMember",{node_id:s},i).then(()=>`${s} votes now.`)}),Ee(e)&&e.reachable&&!e.leader&&o(E,{label:"Ha\
nd over",title:`Make ${s} the leader`,effect:"Writes pause for a moment.",command:()=>P("leader","transfer",s),run:i=>Ln(
s,i)}),e.leader&&o(E,{label:"Drain",title:`Prepare ${s} for a stop`,command:()=>P("leader","transfer"),effect:"The voter\
 that is best caught up takes over. The node keeps its vote, and serves until you stop it.",run:async i=>`${await Ln("",
i)} Stop ${s} with SIGTERM: it finishes its calls first.`}),e.reachable&&o(E,{label:"Snapshot",title:`Take a snapshot of\
 ${s}`,effect:"It makes its state durable, and shortens its log."+(n?"":" This page does not reach it."),command:()=>P("\
snapshot","--endpoints",e.client_address),run:n&&(async i=>{let{index:a}=await h("ClusterService/TakeSnapshot",{},i,n.path);
return`${s} has a snapshot at log index ${w(a)}.`})}),e.reachable||!Ee(e)?o(E,{label:"Remove",title:`Remove ${s} for goo\
d`,effect:"Its data directory can never come back.",command:()=>P("member","remove",s),run:i=>In(s,i)}):o(E,{label:"Repl\
ace",title:`Replace ${s}`,effect:`This removes ${s} for good: its data directory can never come back. If it is only stop\
ped, start it
          instead. You then start a new node with an empty directory, which catches up and gets its vote by itself.`,command:()=>`${P(
"member","remove",s)}
${P("serve","--join",r)} \u2026`,run:async i=>`${await In(s,i)} Now start the new node with --join ${r}.`})]})}var Fo=()=>o(
E,{verb:"member",title:"Add a member",effect:"It gets no vote yet. A node that is started with --join needs none of this\
.",fields:{id:{label:"Node id",required:!0},raft:{label:"Raft address",required:!0}},command:e=>P("member","add",e.id||"\
NODE-ID",e.raft||"HOST:PORT"),run:(e,t)=>h("ClusterService/AddMember",{node_id:t.id,raft_address:t.raft},e).then(()=>`${t.
id} is a member without a vote. Promote it when it has caught up.`)});function Do({members:e,nodes:t}){let n=e.filter((s,r)=>!t[r]).
map(s=>s.node_id).join(", ");return o(E,{verb:"audit",title:"Compare all members",command:()=>P("audit","--state"),effect:n?
`This page does not reach ${n}. Use the command, or tidemark console with all nodes.`:"Each member reads all its data at\
 one log index. Clients can write meanwhile.",run:n?void 0:s=>En(t,s)})}function On(){let e=ie("member");return o(S,{of:k(
et,[],Z),children:t=>{let n=te(t)?.members;if(!n)return o(C,{tone:"bad",children:["No node answers: ",t[0].error,". Tryi\
ng again."]});let s=a=>t.find(l=>l.status?.node_id===a.node_id),r=n.filter(Ee),i=r.filter(a=>a.reachable).length-(Math.floor(
r.length/2)+1);return o(p,{children:[o(C,{tone:i>0?"good":i?"bad":"warn",children:i>0?`The cluster survives the loss of ${i}\
 of its ${r.length} voters.`:i?"A majority of the voters is not reachable.":"The next loss of a voter stops all writes."}),
o(b,{title:"Configuration",tools:o(p,{children:[o(Fo,{}),o(Do,{members:n,nodes:n.map(s)})]}),children:[o(At,{members:n,actions:e?
a=>o(jo,{member:a,members:n,node:s(a)}):void 0}),!e&&o("p",{class:"soft",children:"Changing members needs the verb membe\
r."})]})]})}})}function Ce(e){let t=Number(e.has)?Number(e.has)<Number(e.of??0)?"partly":"reached":"";return o("li",{class:t,children:[
o("h3",{children:e.name}),o("strong",{children:e.figure??w(e.has)+(e.of===void 0?"":` of ${w(e.of)}`)}),o("ul",{children:e.
children})]})}function Uo({of:e}){let[t,n]=[e.message,ie("audit")],s=r=>e.cursors.filter(i=>!r||BigInt(i.read_seq_id)>=BigInt(
t.seq_id)).map(i=>o("li",{children:i.reader}));return o("ol",{class:"way",children:[o(Ce,{name:"Log entry",has:1,figure:e.
log_index==="0"?"not known":w(e.log_index),children:o("li",{children:"committed"})}),o(Ce,{name:"Replicas",has:e.replicas.
filter(r=>r.has_message).length,of:e.replicas.length,children:e.replicas.map(r=>o("li",{children:[r.node_id," ",o(O,{tone:r.
has_message?"good":r.reachable?"warn":"bad",children:r.has_message?"has it":r.reachable?"behind":"unreachable"})]}))}),o(
Ce,{name:"Inboxes",has:e.inbox_count,children:e.inboxes.map(({inbox:r,seq_id:i,gone:a})=>o("li",{children:a?`${r}, trimm\
ed`:o(J,{timeline:r,seq:i,children:[r," #",i]})}))}),o(Ce,{name:"Pushed to",has:e.pushed_to.length,figure:n?void 0:"not \
known",children:[e.pushed_to.map(r=>o("li",{children:[r.user,"#",r.device," ",o("span",{class:"soft",children:["at ",r.gateway]})]})),
o("li",{class:"soft",children:n?"of the sessions that are open":"needs the verb audit"})]}),o(Ce,{name:"Stored by",has:e.
delivered_count,of:e.cursor_count,children:s(!1)}),o(Ce,{name:"Read by",has:e.read_count,of:e.cursor_count,children:s(!0)})]})}
function Ho({timeline:e,seq:t,id:n}){let[[s,r],[i,a]]=[y(!1),y(0)],l=k(m=>h("TimelineService/Explain",{timeline:e,seq_id:t,
message_id:n,max_items:F},m),[e,t,n,i]);return o(S,{of:l,children:m=>{let c=m.message,d=c.revision&&c.revision.seq_id!==
"0"?c.revision:void 0;return o(p,{children:[o(b,{title:"Its way",tools:o("button",{onClick:()=>a(i+1),children:"Ask agai\
n"}),children:[o(Uo,{of:m}),m.truncated&&o(C,{children:["All are counted, but at most ",F," inboxes and readers are name\
d."]}),o("small",{class:"soft",children:"Stored and read go by the cursors of this timeline. An inbox has its own."})]}),
o(b,{title:"The message",tools:o(le,{on:s,set:r}),children:o(he,{of:{Timeline:o(V,{id:c.timeline}),SeqId:c.seq_id,"Messa\
ge id":c.message_id,Sender:c.sender,Type:c.type,Content:o(xe,{of:c,shown:s}),"Client time":c.client_time&&o($,{of:c.client_time}),
"Server time":o($,{of:c.server_time}),"Last revision":d&&o(p,{children:[o(J,{timeline:c.source?.timeline??c.timeline,seq:d.
seq_id}),", ",o($,{of:d.time})]}),Digest:o("code",{children:ae(c.digest)}),Trace:m.log_index!=="0"&&o(p,{children:["If i\
t was traced: ",o("code",{children:["tidemark.log_index=",m.log_index]})]}),Command:o("code",{children:P("explain",c.timeline,
"--seq",c.seq_id)})}})})]})}})}var Bn=({params:e})=>o(p,{children:[o(D,{fields:{timeline:{label:"Timeline",required:!0},
seq:{label:"SeqId"},id:{label:"or message id"}},values:e,button:"Explain",send:t=>q("message",t)}),e.timeline?o(Ho,{...e},
JSON.stringify(e)):o("p",{class:"soft",children:"Name a message to see its way from the log to the devices."})]});var be=e=>e.at(-1).nodes,ce=e=>t=>be(t).filter(n=>e(s=>Me(n.metrics,s),n)).map(n=>n.name),nt=e=>t=>be(t).filter((n,s)=>tt(
t,s).some(e)).map(n=>n.name),jn=e=>t=>be(t).filter((n,s)=>e(t.map(r=>r.nodes[s]))).map(n=>n.name),Fn=e=>be(e).some(({status:t})=>t?.
leader_id),Nt=e=>1-e("disk_free_bytes")/e("disk_size_bytes"),Wo=e=>be(e).flatMap(t=>t.status?.members??[]).filter(t=>!t.
reachable).map(t=>t.node_id),zo=e=>(te(be(e))?.members??[]).filter(t=>Math.abs(parseFloat(t.clock_offset??""))-parseFloat(
t.clock_error??"")>.5).map(t=>t.node_id),Go=[["TidemarkNodeDown","critical","A node does not answer.",ce((e,t)=>!t.status)],
["TidemarkMemberUnreachable","critical","A member is not reached by another one.",Wo],["TidemarkNoLeader","critical","Th\
e cluster has no leader, and takes no writes.",e=>te(be(e))&&!Fn(e)?["cluster"]:[]],["TidemarkStandstill","critical","A \
node has work, and makes no progress.",jn(e=>e.some(t=>Re(t.metrics,"raft_standstill_seconds").some(n=>n>5)))],["Tidemar\
kDiskAlmostFull","critical","A disk is more than 90 % full, or close to the reserve of its node.",ce(e=>Nt(e)>.9||e("dis\
k_free_bytes")<4*e("disk_reserve_bytes"))],["TidemarkNodeRestarts","warning","A node ends and starts again and again.",jn(
e=>new Set(e.flatMap(t=>t.status?.started_at??[])).size>3)],["TidemarkLeaderChanges","warning","The leader changes again\
 and again.",nt(e=>Te(e,"raft_leader_changes_total")>12)],["TidemarkFollowerLags","warning","A node is more than ten sec\
onds behind the leader.",e=>Fn(e)?ce(t=>t("raft_staleness_seconds")>10)(e):[]],["TidemarkFsyncSlow","warning","One in a \
hundred syncs of the log takes more than 100 ms.",nt(e=>qe([e],"raft_log_append_seconds")>.1)],["TidemarkDiskFilling","w\
arning","A disk is more than 80 % full.",ce(e=>Nt(e)>.8&&Nt(e)<=.9)],["TidemarkCertificateExpires","warning","The certif\
icate of a node expires within 14 days.",ce(e=>e("tls_expiry_timestamp_seconds")-Date.now()/1e3<14*86400)],["TidemarkKey\
sUnusable","warning","A node cannot use its new TLS files, or read the keys for tokens.",ce(e=>e("tls_files_broken")===1||
e("auth_token_keys_broken")===1)],["TidemarkInsecure","warning","Anybody who reaches a node can read and delete everythi\
ng.",ce(e=>e("insecure")===1)],["TidemarkCallsRefused","warning","A node refuses calls because too much is in flight.",nt(
e=>Te(e,"rpc_calls_refused_total")/e.seconds>.1)],["TidemarkClocksApart","warning","The clock of a member is more than 5\
00 ms off.",zo],["TidemarkRetentionHeldBack","warning","Nothing is deleted by age, because the clocks disagree.",ce(e=>e(
"raft_clock_agreed")===0&&e("raft_is_leader")===1)],["TidemarkSnapshotInstallsRepeat","warning","A node needs one snapsh\
ot after the other.",nt(e=>Te(e,"raft_snapshots_installed_total")>2.5)]],Dn=["TidemarkNotScraped","TidemarkNodesDiffer",
"TidemarkComparisonTooOld","TidemarkBackupTooOld"],Un=e=>Go.map(([t,n,s,r])=>({name:t,severity:n,summary:s,about:[...new Set(
r(e))]})).filter(t=>t.about.length);var Ko=new RegExp(`^(${["insecure","disk_.*","tls_.*","auth_token_keys_broken","rpc_(messages_appended|calls_refused)_to\
tal","raft_(commit|log_append)_seconds_bucket","raft_(staleness|standstill)_seconds","raft_(is_leader|clock_agreed)","ra\
ft_(leader_changes|snapshots_installed)_total"].join("|")})$`);async function Vo(e,t=[]){let n=await et(e,t.at(-1)?.nodes,
Ko),s=performance.now();return[...t.filter(r=>r.millis>s-qn),{millis:s,nodes:n}]}var Jo=(e,t)=>e.length?ge(e.map(n=>Te(n,
t)/n.seconds)):NaN,Yo=({nodes:e})=>Math.max(...(te(e)?.members??[]).filter(t=>t.reachable).map(t=>Number(t.lag))),Zo=[["\
Appends a second",e=>Jo(e,"rpc_messages_appended_total"),ke],["Commit, p99",e=>qe(e,"raft_commit_seconds"),U],["Fsync, p\
99",e=>qe(e,"raft_log_append_seconds"),U],["Largest lag, entries",(e,t)=>Yo(t),ke]];function Qo(e){let[t,[n,s]]=[e.points[0][0],
e.points.at(-1)],r=Math.max(...e.points.map(([,l])=>l).filter(Number.isFinite)),i=Math.max(n-t,10*Z),a=e.points.map(([l,
m],c)=>{let d=e.points[c-1],f=d&&Number.isFinite(d[1])&&l-d[0]<5*Z,_=`${100-100*(n-l)/i} ${100-100*m/(r||1)}`;return Number.
isFinite(m)?`${f?"L":"M"}${_}h0`:""});return o("figure",{class:"tile",children:[o("figcaption",{children:e.name}),o("str\
ong",{children:e.format(s)}),o("svg",{viewBox:"0 0 100 100",preserveAspectRatio:"none","aria-hidden":"true",children:o("\
path",{d:a.join("")})}),o("small",{class:"soft",children:Number.isFinite(r)?`peak ${e.format(r)} in ${U(Math.ceil((n-t+1)/
1e3))}`:"nothing measured yet"})]})}function Xo({history:e}){let t=e.map(({nodes:n},s)=>n.flatMap((r,i)=>tt(e.slice(Math.
max(0,s-1),s+1),i)));return o("div",{class:"tiles",children:Zo.map(([n,s,r])=>o(Qo,{name:n,format:r,points:e.map((i,a)=>[
i.millis,s(t[a],i)])}))})}function es({alerts:e}){return o(b,{title:"Alerts that would fire",children:[o("div",{"aria-li\
ve":"polite",children:o(A,{name:"Alerts",rows:e,id:t=>t.name,empty:"None.",columns:{Severity:t=>o(O,{tone:t.severity==="\
critical"?"bad":"warn",children:t.severity}),Alert:t=>o(p,{children:[o("strong",{children:t.name}),o("br",{}),t.summary]}),
About:t=>t.about.join(", "),Runbook:t=>o("code",{children:["docs/runbooks.md#",t.name.toLowerCase()]})}})}),o("small",{class:"\
soft",children:["Only Prometheus can judge ",Dn.join(", "),"."]})]})}function ts({status:e,error:t}){return e?[e.not_serving_reason,
e.sparing_reason,e.retention_held_reason,...e.warnings].filter(Boolean):[t]}var ns=({nodes:e})=>o(b,{title:"Nodes",children:[
o(A,{name:"Nodes",rows:e,columns:{Node:t=>t.name,State:({status:t})=>o(O,{tone:t&&!t.not_serving_reason?"":"bad",children:t?.
role??"down"}),Data:({status:t})=>t&&B(t.disk_used_bytes),"Disk free":({status:t,metrics:n})=>t&&`${B(t.disk_free_bytes)}\
 of ${B(Me(n,"disk_size_bytes"))}`,Log:({status:t})=>t&&`${w(t.first_log_index)} to ${w(t.last_log_index)}`,Snapshot:({status:t})=>t&&
(t.snapshot_index==="0"?"none":w(t.snapshot_index)),Certificate:({status:t,metrics:n})=>{let s=Me(n,"tls_expiry_timestam\
p_seconds")-Date.now()/1e3;return t&&(Number.isNaN(s)?"none":`${U(s)} left`)},"Up since":({status:t})=>t&&o($,{of:t.started_at})}}),
e.flatMap(t=>ts(t).map(n=>o(C,{tone:"warn",children:[t.name,": ",n]})))]});function Hn(){return o(S,{of:k(Vo,[],Z),children:e=>{
let{nodes:t}=e.at(-1),[n,s]=[te(t),Un(e)];return o(p,{children:[o(C,{tone:n?.leader_id?s.length?"warn":"good":"bad",children:[
n?n.leader_id?`${n.leader_id} leads, in term ${n.term}.`:"The cluster has no leader.":"No node answers.",s.length>0&&` ${z(
s.length,"alert")} would fire.`]}),o(es,{alerts:s}),o(Xo,{history:e}),n&&n.members.length>j.nodes.length&&o("p",{class:"\
soft",children:["Charts, disks and certificates are those of ",t.map(r=>r.name).join(", ")," only, and only a leader mea\
sures commits. ",o("code",{children:"tidemark console"})," shows all nodes."]}),n&&o(b,{title:"Members",children:o(At,{members:n.
members})}),o(ns,{nodes:t}),n&&o(b,{title:"Cluster",children:o(he,{of:{Id:o("code",{children:n.cluster_id}),Epoch:n.epoch,
"Commit index":w(n.commit_index),Clock:o($,{of:n.cluster_time})}})})]})}})}function Pt(e){let t=[e.max_age&&`older than ${U(e.max_age)}`,e.max_messages!=="0"&&`beyond the newest ${w(e.max_messages)}`,
e.max_bytes!=="0"&&`beyond ${B(e.max_bytes)}`,e.acked_by_all&&"delivered to all readers",e.acked_by.length&&`delivered t\
o ${e.acked_by.join(", ")}`].filter(Boolean).join(" and ");return[t?`Trims what is ${t}.`:"Trims nothing.",e.keep_at_least!==
"0"&&`Keeps at least ${w(e.keep_at_least)}.`,e.cursor_max_idle&&`Removes cursors that are idle for ${U(e.cursor_max_idle)}\
.`,e.compact_revisions_after&&`Compacts revisions after ${U(e.compact_revisions_after)}.`].filter(Boolean).join(" ")}async function $t(e,t){
let n=await h("TimelineService/SetPolicy",{policy:e,dry_run:!0},t);return`It would trim ${n.truncated?"at least ":""}${z(
n.messages_trimmed,"message")} in ${w(n.timelines_trimmed)} of ${z(n.timelines_seen,"timeline")}.`}var Wn={prefix:{label:"\
Prefix",hint:"conv/",required:!0},hours:{label:"Trim what is older than, in hours"},messages:{label:"and beyond the newe\
st so many messages"},keep:{label:"Always keep so many"}},zn=e=>({prefix:e.prefix,max_age:e.hours?`${Math.round(Number(e.
hours)*3600)}s`:void 0,max_messages:e.messages||void 0,keep_at_least:e.keep||void 0}),Gn=(e,...t)=>P("policy","set",e.prefix||
"PREFIX",!!e.hours&&`--max-age=${e.hours}h`,!!e.messages&&`--max-messages=${e.messages}`,!!e.keep&&`--keep-at-least=${e.
keep}`,...t),os=o(p,{children:[o(E,{verb:"policy",title:"Try a policy",effect:"This changes nothing.",fields:Wn,command:e=>Gn(
e,"--dry-run"),run:(e,t)=>$t(zn(t),e)}),o(E,{verb:"policy",title:"Set a policy",fields:Wn,command:e=>Gn(e),effect:"It re\
places the whole policy of the prefix. What it trims is gone for good, so try it first.",run:async(e,t)=>{if(!Number(t.hours)&&
!Number(t.messages))throw new Error("give an age or a number of messages");return await h("TimelineService/SetPolicy",{policy:zn(
t)},e),"The policy is set."}})]}),Kn=()=>o(b,{title:"Retention",tools:os,children:[o("p",{class:"soft",children:"The pol\
icy with the longest prefix holds, alone. You see those that you may set."}),o(S,{of:k(e=>h("TimelineService/ListPolicie\
s",{},e)),children:({policies:e})=>o(A,{name:"Policies",rows:e,id:t=>t.prefix,columns:{Prefix:({prefix:t})=>o("a",{href:se(
"timelines",{prefix:t}),children:t||"all timelines"}),Conditions:Pt,Actions:({prefix:t})=>o(E,{label:"Remove",title:`Rem\
ove the policy of ${t||"all timelines"}`,effect:"A policy with a shorter prefix then applies, and may trim more.",command:()=>P(
"policy","remove",t),run:n=>h("TimelineService/SetPolicy",{policy:{prefix:t}},n).then(()=>"It is removed.")})}})})]});var ss=({found:e,shown:t})=>o(p,{children:[o(C,{tone:e.rebuilding?"warn":"",children:[e.total!==void 0&&`${z(e.total,"hi\
t")}. `,e.rebuilding?"The index is being built, and hits may be missing.":`The index is at most ${U(e.lag)} behind.`,e.indexed_prefix&&
` It has only timelines that begin with ${e.indexed_prefix}.`]}),o(A,{name:"Hits",rows:e.hits,empty:"Nothing that you ma\
y read matches.",columns:{Timeline:n=>o(V,{id:n.timeline}),SeqId:n=>n.seq_id!=="0"&&o(J,{timeline:n.timeline,seq:n.seq_id}),
Time:n=>o($,{of:n.server_time}),Sender:n=>n.sender,Text:n=>t||n.seq_id==="0"?o("span",{class:"payload",children:n.snippet.
map(({text:s,match:r})=>r?o("mark",{children:s}):s)}):o("span",{class:"soft",children:"masked"})}})]});function rs({params:e}){
let[t,n]=y(!1),{token:s,buttons:r}=W(e),{query:i,prefix:a,sender:l,type:m,timelines:c,best:d}=e,f={query:i,prefix:a,sender:l,
type:m,timelines:!!c,page_token:s,order:d?"SEARCH_ORDER_SCORE":"SEARCH_ORDER_NEWEST"},_=j.search_url.replace(/\/$/,"")+"\
/tidemark.v1.SearchService/Search",u=k(async v=>JSON.parse(await ye(_,f,v)),[f]),g=(v,N)=>o(Y,{on:!!e[v],set:x=>q("searc\
h",{...e,[v]:x?"1":""}),children:N}),R=o(p,{children:[g("best","Best first"),g("timelines","Find timelines"),o(le,{on:t,
set:n})]});return o(b,{title:"Hits",tools:R,children:[o(S,{of:u,children:v=>o(ss,{found:v,shown:t})}),r(u.data?.next_page_token)]})}
function Vn({params:e}){return j.search_url?o(p,{children:[o(D,{fields:{query:{label:"Words",hint:'word "a phrase" -not'},
prefix:{label:"Prefix"},sender:{label:"Sender"},type:{label:"Type"}},values:e,button:"Search",send:t=>q("search",{...e,...t})}),
Object.keys(e).length>0&&o(rs,{params:e})]}):o(C,{children:["No search server is known. Start one, and give its address \
with ",o("code",{children:"--search-url"}),"."]})}var is=1e3;async function as({id:e,from:t,before:n},s){if(n)return{before_seq_id:n};if(!t)return{newest:!0};if(/^\d+$/.test(
t))return{from_seq_id:t};let r=/^(\d{4}-\d\d-\d\d)(?:[ T](\d\d:\d\d(?::[\d.]+)?)(Z|[+-]\d\d:\d\d| UTC)?)?$/.exec(t);if(r){
let[,a,l="00:00",m="Z"]=r;return{from_time:new Date(`${a}T${l}${m.replace(" UTC","Z")}`).toISOString()}}let{message:i}=await h(
"TimelineService/Get",{timeline:e,message_id:t},s);return{from_seq_id:i.seq_id}}async function ls(e,t,n){let s=await as(
e,n);s.from_seq_id&&BigInt(s.from_seq_id)<BigInt(t.first_seq_id)&&(s.from_seq_id=t.first_seq_id);let r={timeline:t.timeline,
limit:F,max_bytes:262144,...s};return h("TimelineService/Read",r,n)}function cs({params:e,page:t,head:n,shown:s}){let[r,
i,{id:a}]=[BigInt(t.first_seq_id),BigInt(t.last_seq_id),e],l=r>BigInt(n.first_seq_id),m=i>0n&&i<BigInt(n.last_seq_id);return o(
p,{children:[o("div",{class:"row",children:[o("button",{disabled:!e.from&&!e.before,onClick:()=>q("timeline",{id:a}),children:"\
Newest"}),o("button",{disabled:!m,onClick:()=>q("timeline",{id:a,from:String(i+1n)}),children:"Newer"}),o("button",{disabled:!l,
onClick:()=>q("timeline",{id:a,before:String(r)}),children:"Older"}),o("button",{disabled:!l,onClick:()=>q("timeline",{id:a,
from:n.first_seq_id}),children:"Oldest"})]}),o(A,{name:"Messages",rows:t.messages.toReversed(),id:c=>c.seq_id,columns:{SeqId:c=>o(
J,{timeline:n.timeline,seq:c.seq_id}),Time:c=>o($,{of:c.server_time}),Sender:c=>c.sender,Type:c=>c.type,Content:c=>o(xe,
{of:c,shown:s})}}),!l&&BigInt(n.first_seq_id)>1n&&o(C,{children:["Everything before #",n.first_seq_id," is gone: it was \
trimmed, deleted with an earlier timeline of this name, or left out of an import. There are no other gaps in a timeline."]})]})}
function ds({timeline:e}){let[t,n]=y(),{token:s,buttons:r}=W(t),i=k(a=>h("TimelineService/ListCursors",{timeline:e,read_at_least:t,
page_size:F,page_token:s},a),[t,s]);return o(b,{title:"Cursors",children:[o(D,{fields:{n:{label:"Who has read up to SeqI\
d"}},button:"Ask",send:a=>n(a.n||void 0)}),o(S,{of:i,children:({cursors:a})=>o(A,{name:"Cursors",rows:a,empty:"Nobody.",
columns:{Reader:l=>l.reader,Delivered:l=>w(l.delivered_seq_id),Read:l=>w(l.read_seq_id),Updated:l=>o($,{of:l.updated_at})}})}),
r(i.data?.next_page_token)]})}function ms({timeline:e}){let{token:t,buttons:n}=W(),s=k(r=>h("TimelineService/ListRecipie\
nts",{timeline:e,page_size:F,page_token:t},r),[t]);return o(b,{title:"Recipients",children:[o(S,{of:s,children:r=>o(p,{children:[
o("p",{children:[z(r.count,"recipient"),", in version ",r.version," of the set."]}),o("div",{class:"row",children:r.inboxes.
map(i=>o(V,{id:i}))})]})}),n(s.data?.next_page_token)]})}function us({timeline:e}){let[t,n]=y(!1),s=k(async r=>{let{policies:i}=await h(
"TimelineService/ListPolicies",{},r),a=i.findLast(({prefix:l})=>e.startsWith(l)&&(l||e[0]!=="_"));return{policy:a,effect:a&&
t?await $t({...a,prefix:e},r):""}},[t]);return o(b,{title:"Retention",children:o(S,{of:s,children:({policy:r,effect:i})=>r?
o(p,{children:[o(he,{of:{"Policy of":r.prefix||"all timelines",Conditions:Pt(r)}}),i?o(C,{children:["Of the timelines wh\
ose ids begin with ",e,": ",i]}):o("div",{children:o("button",{onClick:()=>n(!0),children:"What would it trim?"})})]}):o(
"p",{children:"No policy that you may see applies."})})})}function Jn({params:e}){let{id:t="",from:n,before:s}=e,[[r,i],
[a,l]]=[y(!1),y(!1)],m=k(async(_,u)=>{let g=(await h("TimelineService/GetTimeline",{timeline:t},_)).timeline,R=u?.head.digest===
g.digest&&u.head.first_seq_id===g.first_seq_id;return{head:g,page:R?u.page:await ls(e,g,_)}},[n,s],a&&!n&&!s?is:0),c=m.data?.
head;return o(p,{children:[o(b,{title:"Messages",tools:o(p,{children:[o(Y,{on:a&&!n&&!s,set:_=>(l(_),q("timeline",{id:t})),
children:"Live"}),o(le,{on:r,set:i})]}),children:[o(D,{fields:{from:{label:"From SeqId, time or message id",hint:"2026-1\
2-24 18:00"}},values:{from:n},button:"Go",send:_=>q("timeline",{id:t,..._})}),o(S,{of:m,children:_=>o(cs,{params:e,shown:r,
..._})})]}),o("div",{class:"columns",children:[c&&o(b,{title:"Head",children:o(he,{of:{Holds:`${z(c.count,"message")}, ${B(
c.bytes)}`,SeqIds:`${w(c.first_seq_id)} to ${w(c.last_seq_id)}`,Created:o($,{of:c.created_at}),Digest:o("code",{children:ae(
c.digest)}),Attributes:Ze(c.attributes)&&o("span",{class:"payload",children:Ze(c.attributes)})}})}),o(us,{timeline:t}),o(
ds,{timeline:t}),o(ms,{timeline:t})]})]})}var Rt={id:()=>0,messages:e=>Number(e.count),size:e=>Number(e.bytes),activity:e=>Date.parse(e.last_server_time??"")||0};
function fs({prefix:e}){let t=k(n=>h("TimelineService/ListTimelines",{prefix:e,count_only:!0},n));return o(S,{of:t,children:n=>o(
"span",{role:"status",children:z(n.count,"timeline")})})}function Yn({params:{prefix:e}}){let[t,n]=y("id"),[s,r]=y(),{token:i,
buttons:a}=W(e),l=k(d=>h("TimelineService/ListTimelines",{prefix:e,page_size:F,page_token:i},d),[e,i]),m=(d,f)=>Rt[t](f)-
Rt[t](d),c=s&&s.prefix===e?o(fs,{prefix:e},e):o("button",{onClick:()=>r({prefix:e}),children:"Count them"});return o(p,{
children:[o(D,{fields:{prefix:{label:"Prefix",hint:"conv/"}},values:{prefix:e},button:"List",send:d=>q("timelines",d)}),
o(b,{title:e?`Beginning with ${e}`:"All that you may read",tools:c,children:[o("div",{class:"row",children:[o("span",{class:"\
soft",children:"Sort this page by"}),Object.keys(Rt).map(d=>o(Y,{on:d===t,set:()=>n(d),children:d}))]}),o(S,{of:l,children:({
timelines:d})=>o(A,{name:"Timelines",rows:d.toSorted(m),columns:{Timeline:f=>o(V,{id:f.timeline}),Messages:f=>w(f.count),
Size:f=>B(f.bytes),"Last SeqId":f=>w(f.last_seq_id),"Last entry":f=>o($,{of:f.last_server_time})}})}),a(l.data?.next_page_token)]})]})}function Mt(e){ee.set(e),location.reload()}function Zn({problem:e}){let[t,n]=y(e??(ee.get()&&"the cluster refuses this k\
ey or token")),s=(r="")=>/^[!-~]+$/.test(r)?Mt(r):n("that is no key or token");return o("main",{class:"narrow",children:[
o("h1",{children:"Tidemark"}),o(b,{title:"Sign in",children:[t&&o(C,{tone:"bad",children:["Not signed in: ",t,"."]}),o(D,
{fields:{token:{label:"API key or token",type:"password",required:!0}},button:"Sign in",send:r=>s(r.token?.trim())}),j.oidc_issuer&&
o("button",{onClick:()=>gn().catch(r=>n(r.message)),children:["Sign in at ",new URL(j.oidc_issuer).host]}),o("p",{class:"\
soft",children:"You can do here what your grants allow. This tab keeps the key until you close it."})]})]})}var Qn=new Map([["overview",["Overview",Hn]],["members",["Members",On]],["timelines",["Timelines",Yn]],["timeline",["Tim\
eline",Jn,"timelines"]],["message",["Message",Bn]],["search",["Search",Vn]],["devices",["Devices",Mn]],["changes",["Chan\
ges",Pn]],["policies",["Policies",Kn]],["access",["Keys and grants",vn]],["trail",["Audit trail",An]],["backups",["Backu\
ps",Nn]]]);function ps({caller:e}){let{page:t,params:n}=mn(),[s,r]=y(),[i,a,l=t]=Qn.get(t)??["No such page",()=>null],m=t===
"timeline"?`${i} ${n.id??""}`:i,c=ze(null);return X(()=>{document.title=`${m} \xB7 Tidemark`,c.current.focus()},[m]),o(re.
Provider,{value:{caller:e,ask:r},children:[o("div",{class:"shell",children:[o("header",{children:[o("button",{class:"ski\
p",onClick:()=>c.current.focus(),children:"Skip to the content"}),o("div",{class:"brand",children:[o("img",{src:"icon.sv\
g",alt:"",width:"24",height:"24"}),"Tidemark"]}),o("nav",{"aria-label":"Pages",children:[...Qn].map(([d,[f,,_]])=>!_&&o(
"a",{href:se(d),"aria-current":d===l?"page":void 0,children:f}))}),o("div",{class:"caller row",children:[o("span",{class:"\
soft",children:e.method==="anonymous"?"Nobody has to sign in":`${e.principal}, by ${e.method}`}),ee.get()&&o("button",{onClick:()=>Mt(
""),children:"Sign out"})]})]}),o("main",{children:[o("h1",{ref:c,tabIndex:-1,children:m}),o(a,{params:n},m)]})]}),s&&o(
un,{action:s,closed:()=>r(void 0)})]})}function _s({problem:e}){let[t,n]=y(!!e);X(()=>addEventListener("refused",()=>n(!0)),
[]);let s=k(r=>h("AccessService/WhoAmI",{},r));return t?o(Zn,{problem:e}):s.data?o(ps,{caller:s.data}):o("main",{class:"\
narrow",children:[o("h1",{children:"Tidemark"}),o(S,{of:s,children:()=>null})]})}var hs=await bn().then(()=>{},e=>e.message);
Jt(o(_s,{problem:hs}),document.getElementById("app"));
