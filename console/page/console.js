/* Built by make fix-console. Contains Preact (MIT). */
var R,yn,ms,pe,Pt,it,wn,nt,vn,$t,Rt,kn,Fe=Symbol.for("pv"),at={},ct=[],us=/^m(i|n|o|s|text|space)$/,Sn=Array.isArray,xn=ct.
slice,Ae=Object.assign;function Te(e){e&&e.parentNode&&e.remove()}function ot(e,t,n,s,r){var i={type:e,props:t,key:n,ref:s,__k:null,__:null,__b:0,__e:null,__c:null,constructor:Fe,__v:r||
++yn,__i:-1,__u:0};return!r&&R.vnode&&R.vnode(i),i}function p(e){return e.children}function st(e,t){this.props=e,this.context=t,this.__g=0}function Ce(e,t){if(t!=null){for(var n;t<
e.__k.length;t++)if((n=e.__k[t])&&n.__e)return n.__e;if(typeof e.type!="function"||e.props.__P)return null}return e.__&&
Ce(e.__,e.__i+1)}function Nt(e){(8&e.__g||(e.__g|=8,pe.push(e),it++))&&Pt==R.debounceRendering||((Pt=R.debounceRendering)||
queueMicrotask)(Tn)}function Tn(){try{for(var e,t,n,s,r,i,a,c=1;pe.length;)if(R.__k&&R.__k(),pe.length>c&&pe.sort(wn),e=
pe.shift(),c=pe.length,e&&8&e.__g&&(r=e.__P)&&(s=(t=e.__v).__e,i=[],a=[],(n=Ae({constructor:Fe},t)).__v=t.__v+1,R.vnode&&
R.vnode(n),Mt(r,n,t,e.__n,r.namespaceURI,32&t.__u?[s]:null,i,s||Ce(t),32&t.__u,a),n.__v=t.__v,n.__.__k[n.__i]=n,Rn(i,n,a),
t.__=t.__e=null,n.__e!=s))for(;(n=n.__)&&n.__c&&!n.props.__P;)n.__e=null,n.__k.some(function(d){return d&&(n.__e=d.__e)})}finally{
(it=pe.length)&&(Pt||queueMicrotask)(Tn)}}function An(e,t,n,s,r,i,a,c,d,m,u){var _,f,l,g,L,C,$,P=s.__k||ct;for(Sn(t)||(t=
[t]),d=ps(n,t,P,d,C=t.length),_=0;_<C;_++)(l=n.__k[_])!=null&&(f=~l.__i&&P[l.__i]||at,l.__i=_,$=Mt(e,l,f,r,i,a,c,d,m,u),
g=l.__e,(f.ref!=l.ref||8&f.__u)&&(f.ref&&Et(f.ref,null,l,f),l.ref&&u.push(l.ref,l.__c||g,l)),L=L||g,!(4&l.__u)||l.__v&&d&&
d==f.__e&&typeof l.type=="function"?typeof l.type=="function"&&$!==void 0?d=$:g&&(d=g.nextSibling):d=Cn(l,d,e,!f.__v),f.
__&&(f.__=f.__e=null),l.__u&=-21);return n.__e=L,d}function ps(e,t,n,s,r){var i,a,c,d,m,u,_,f,l,g=n.length,L=g,C=0,$=0,P=e.
__k=Array(r);for(i=0;i<r;i++)(a=t[i])!=null&&typeof a!="boolean"&&typeof a!="function"?(typeof a!="object"||a.constructor===
String?a=P[i]=ot(null,a):Sn(a)?a=P[i]=ot(p,{children:a}):a.constructor===Fe&&a.__b?a=P[i]=ot(a.type,a.props,a.key,a.ref,
a.__v):P[i]=a,d=i+C,a.__=e,a.__b=e.__b+1,c=null,~(m=a.__i=fs(a,n,d,L))&&(L--,(c=n[m])&&(c.__u|=2)),c&&c.__v?(a.__u|=16,m==
d-1?C--:m==d+1?C++:m!=d&&(m>d?C--:C++,$=1)):(~m||(r>g?C--:r<g&&C++),typeof a.type!="function"&&(a.__u|=4))):P[i]=null;if($){
for(u=[],_=[],i=0;i<r;i++)if((a=P[i])&&16&a.__u){for(C=0,f=u.length;C<f;)u[l=C+f>>1]<a.__i?C=l+1:f=l;u[C]=a.__i,_[i]=C+1}
for(C=u.length;i--;)_[i]&&(_[i]==C?C--:P[i].__u|=4)}if(L)for(i=0;i<g;i++)!(c=n[i])||2&c.__u||(c.__e==s&&(s=Ce(c)),Lt(c,c));
return s}function Cn(e,t,n,s){var r,i,a,c,d;if(typeof e.type=="function"){if(e.props.__P)return t;if(r=e.__k)for(i=0;i<r.
length;i++)(a=r[i])&&(a.__=e,t=Cn(a,t,n,!1));return t}for(t&&!t.parentNode&&(t=Ce(e))&&!t.parentNode&&(t=null),c=e.__e,d=
t;d&&d.nodeType==8;)d=d.nextSibling;for(c!=d&&(!s&&n.moveBefore&&c.parentNode?n.moveBefore(c,t):n.insertBefore(c,t||null)),
t=c;(t=t&&t.nextSibling)&&t.nodeType==8&&!t.data.startsWith("$s"););return t}function fs(e,t,n,s){var r,i=e.key,a=e.type,c=t[n],d=c&&!(2&c.__u);if(c===null&&i==null||d&&i==c.key&&a==c.type)return n;
if(s>(d?1:0)){for(r=n-1;r>=0;r--)if((c=t[r])&&!(2&c.__u)&&i==c.key&&a==c.type)return r;for(r=n+1;r<t.length;r++)if((c=t[r])&&
!(2&c.__u)&&i==c.key&&a==c.type)return r}return-1}function bn(e,t,n){n==null&&(n=""),t[0]=="-"?e.setProperty(t,n):e[t]=n}
function tt(e,t,n,s,r){var i,a;if(t=="style")if(typeof n=="string")e.style.cssText=n;else{if(typeof s=="string"&&(e.style.
cssText=s=""),s)for(t in s)n&&t in n||bn(e.style,t);if(n)for(t in n)s&&n[t]===s[t]||bn(e.style,t,n[t])}else if(t[0]=="o"&&
t[1]=="n")typeof n!="function"&&(n=null),(e.__e||(e.__e={}))[t]=n,n&&typeof s=="function"||(a=Rt[t]||(Rt[t]=_s(t)),(e.__a||
(e.__a={}))[t]=$t,i=t!=(t=t.replace(vn,"$1")),(t=t.slice(2))[0]<"a"&&(t=t.toLowerCase()),n?e.addEventListener(t,a,i):e.removeEventListener(
t,a,i));else{if(r=="http://www.w3.org/2000/svg")t=t.replace(/xlink(H|:h)/,"h").replace(/sName$/,"s");else if(t!="width"&&
t!="height"&&t!="href"&&t!="list"&&t!="form"&&t!="tabIndex"&&t!="download"&&t!="rowSpan"&&t!="colSpan"&&t!="role"&&t!="p\
opover"&&t in e)try{return void(e[t]=n??"")}catch{}if(typeof n=="function")return;n==null||n===!1&&t[4]!="-"?e.removeAttribute(
t):e.setAttribute(t,t=="popover"&&n==1?"":n)}}function _s(e){return function(t){var n=this.__e;if(n){if(n=n[e],t[nt]==null)
t[nt]=$t++;else if(t[nt]<this.__a[e])return;return n(R.event?R.event(t):t)}}}function Mt(e,t,n,s,r,i,a,c,d,m){var u,_,f,
l,g,L,C,$,P,U,B,Ct,fn,_n,Se,hn,ue,xe,re=t.type;if(t.constructor!==Fe)return null;128&n.__u&&(d=32&n.__u,u=n.__c.__z)&&(t.
__u|=d,_=i=[],u.nodeType==8?c=rt(u,i):i.push(u),c=i[0]||c),(u=R.__b)&&u(t);e:if(typeof re=="function"){f=a.length;try{if($=
t.props,P=(u=re.prototype)&&u.render,U=(u=re.contextType)&&s[u.__c],B=u?U?U.props.value:u.__:s,(l=n.__c)?(t.__c=l,2&l.__g&&
(l.__g|=1)):(P?t.__c=l=new re($,B):(t.__c=l=new st($,B),l.constructor=re,l.render=gs),U&&U.sub(l),l.state||(l.state={}),
l.__n=s,l.__g|=8,l.__h=[],l.__k=[]),P&&(l.__s||(l.__s=l.state),re.getDerivedStateFromProps&&(l.__s==l.state&&(l.__s=Ae({},
l.__s)),Ae(l.__s,re.getDerivedStateFromProps($,l.__s)))),g=l.props,L=l.state,l.__v=t,n.__c){if($!==g&&P&&!re.getDerivedStateFromProps&&
l.componentWillReceiveProps&&l.componentWillReceiveProps($,B),t.__v==n.__v&&!(8&l.__g)||!(4&l.__g)&&l.shouldComponentUpdate&&
l.shouldComponentUpdate($,l.__s,B)===!1){t.__v!=n.__v&&(l.props=$,l.state=l.__s,l.__g&=-9),t.__e=n.__e,t.__k=n.__k,t.__k.
some(function(Q){Q&&(Q.__=t)}),ct.push.apply(l.__h,l.__k),l.__k=[],l.__h.length&&a.push(l),c=Ce(n);break e}l.componentWillUpdate&&
l.componentWillUpdate($,l.__s,B),P&&l.componentDidUpdate&&l.__h.push(function(){l.componentDidUpdate(g,L,C)})}else P&&!re.
getDerivedStateFromProps&&l.componentWillMount&&l.componentWillMount(),P&&l.componentDidMount&&l.__h.push(l.componentDidMount);
l.context=B,l.props=$,l.__P=e,l.__g&=-5,Ct=R.__r,fn=P?1:25;do l.__g&=-9,Ct&&Ct(t),u=l.render(l.props,l.state=l.__s,l.context);while(8&
l.__g&&--fn);P&&(ct.push.apply(l.__h,l.__k),l.__k=[]),l.state=l.__s,l.getChildContext&&(s=Ae({},s,l.getChildContext())),
P&&n.__c&&l.getSnapshotBeforeUpdate&&(C=l.getSnapshotBeforeUpdate(g,L)),_n=u&&u.type===p&&u.key==null?u.props.children:u,
$.__P&&(u=c,r=(e=$.__P).namespaceURI,d=i=null,n.props&&n.props.__P!=e&&(n.__k.some(function(Q){Q&&Lt(Q,Q)}),n.__k=null),
c=n.__k&&Ce(n,0)),c=An(e,_n,t,n,s,r,i,a,c,d,m),$.__P&&(t.__e=null,c=u),t.__u&=-161,_&&_.some(Te),l.__h.length&&a.push(l),
1&l.__g&&(l.__g&=-4)}catch(Q){if(a.length=f,t.__v=null,d||i)if(Q&&Q.then){if(t.__u|=128|d,i){for(~(ue=i.indexOf(c||void 0))||
(ue=i.length);(xe=i[ue-1])&&xe.nodeType==8;)ue--;for(;ue<i.length;ue++)if(xe=i[ue])if(i[ue]=null,Se){if(xe==hn)break}else{
if(xe.nodeType!=8)break;xe.data.startsWith("$s")&&(hn=rt(Se=xe))}}if(!Se){for(;c&&c.nodeType==8&&c.nextSibling;)c=c.nextSibling;
Se=c}(u=rt(Se=t.__c.__z||(t.__c.__z=Se)))?(t.__e=Se,c=u):t.__e=c,c=c&&c.nextSibling}else i&&i.some(Te);else t.__e=n.__e;
t.__k||(t.__k=n.__k||[]),t.__k.some(function(gn){gn&&(gn.__=t)}),Q&&Q.then||Pn(t),(u=n.__c)&&u.__v!=t&&((t.__c=u).__v=t),
R.__e(Q,t,n)}}else c=t.__e=hs(n.__e,t,n,s,r,i,a,d,m,e);return(u=R.diffed)&&u(t),c}function rt(e,t){if(e&&e.nodeType==8&&
e.data.startsWith("$s"))for(var n=1;e=e.nextSibling;){if(e.nodeType==8){if(e.data.startsWith("$s"))n++;else if(e.data.startsWith(
"/$s")&&!--n)return e}t&&t.push(e)}}function Pn(e){e&&(e.__c&&(e.__c.__g|=4),e.__k&&e.__k.some(Pn))}function Rn(e,t,n){for(var s=0;s<
n.length;)Et(n[s++],n[s++],n[s++]);R.__c&&R.__c(t,e),e.some(function(r){try{e=r.__h,r.__h=[],e.some(function(i){i.call(r)})}catch(i){
R.__e(i,r.__v)}})}function hs(e,t,n,s,r,i,a,c,d,m){var u,_,f,l,g,L,C,$,P=n.props||at,U=t.props,B=t.type;if(B=="svg"?r="h\
ttp://www.w3.org/2000/svg":B=="math"?r="http://www.w3.org/1998/Math/MathML":r||(r="http://www.w3.org/1999/xhtml"),i){for(u=
0;u<i.length;u++)if((g=i[u])&&(B?g.localName==B:g.nodeType==3)){e=g,i[u]=null;break}}if(!e){if($=m.ownerDocument||document,
!B)return $.createTextNode(U);e=$.createElementNS(r,B,U.is?U:m),c&&(R.__m&&R.__m(t,i),c=!1),i=null}if(B){if(m=B=="templa\
te"&&e.content||e,i=B=="textarea"&&U.defaultValue!=null?null:i&&xn.call(m.childNodes),!c&&i)for(P={},u=0;u<e.attributes.
length;u++)P[(g=e.attributes[u]).name]=g.value;for(u in P)g=P[u],u=="dangerouslySetInnerHTML"?f=g:u=="children"||u in U||
u=="value"&&"defaultValue"in U||u=="checked"&&"defaultChecked"in U||tt(e,u,null,g,r);for(u in U)g=U[u],u=="children"?l=g:
u=="dangerouslySetInnerHTML"?_=g:u=="value"?L=g:u=="checked"?C=g:c&&typeof g!="function"||P[u]===g||tt(e,u,g,P[u],r);_?(c||
f&&(_.__html==f.__html||_.__html==e.innerHTML)||(e.innerHTML=_.__html),t.__k=[]):(f&&(e.textContent=""),(B=="foreignObje\
ct"||r=="http://www.w3.org/1998/Math/MathML"&&us.test(B))&&(r="http://www.w3.org/1999/xhtml"),An(m,l,t,n,s,r,i,a,i?i[0]:
n.__k&&Ce(n,0),c,d),i&&i.some(Te)),c&&B!="textarea"||(u="value",B=="progress"&&L==null?e.removeAttribute(u):L==null||L===
e[u]&&(B!="progress"||L)||tt(e,u,L,P[u],r),u="checked",C!=null&&C!=e[u]&&tt(e,u,C,P[u],r))}else P===U||c&&e.data==U||(e.
data=U);return e}function Et(e,t,n,s){try{typeof e=="function"?t?t.__x=e(t)||1:s&&(s=s.__c||s.__e)&&(t=s.__x)&&(s.__x=null,
typeof t=="function"?t():e(null)):e.current=t}catch(r){R.__e(r,n)}}function Lt(e,t,n){var s,r,i,a;if(R.unmount&&R.unmount(
e),!(s=e.ref)||s.current&&s.current!=e.__e||Et(s,null,t,e),s=e.__c){if(s.componentWillUnmount)try{s.componentWillUnmount()}catch(c){
R.__e(c,t)}s.__P=s.__n=null}if(s=e.__k)for(a=0;a<s.length;a++)s[a]&&Lt(s[a],t,typeof e.type!="function"||n&&!e.props.__P);
n||((s=e.__c)&&(s=s.__z)&&(r=rt(s,i=[]))&&(s==e.__e&&i.some(Te),Te(r),Te(s)),Te(e.__e)),e.__e=e.__c=e.__=null}function gs(e,t,n){
return this.constructor(e,n)}function Nn(e,t){var n,s,r,i;R.__&&R.__(e,t),t.nodeType==9&&(t=t.documentElement),s=(n=e&&32&
e.__u)?null:t.__k,t.__k=ot(p,{children:[e]}),r=[],i=[],Mt(t,t.__k,s||at,at,t.namespaceURI,s?null:t.firstChild?xn.call(t.
childNodes):null,r,s?s.__e:t.firstChild,n,i),Rn(r,t.__k,i),t.__k.props.children=null}function $n(e){function t(n){var s,r;return this.getChildContext||(s=new Set,(r={})[t.__c]=this,this.getChildContext=function(){
return r},this.shouldComponentUpdate=function(i){this.props.value!=i.value&&s.forEach(function(a){a.__g|=4,Nt(a)})},this.
sub=function(i){s.add(i);var a=i.componentWillUnmount;i.componentWillUnmount=function(){s.delete(i),a&&a.call(i)}}),n.children}
return t.__c="__cC"+kn++,t.__=e,t.Provider=(t.Consumer=function(n,s){return n.children(s)}).contextType=t,t}R={__e:function(e,t,n,s){for(var r,i,a;t=t.__;)if((r=t.__c)&&(t=r.__v)&&!(1&r.__g)){r.__g|=4;try{if((a=(i=r.constructor)&&
i.getDerivedStateFromError)&&r.setState(i.getDerivedStateFromError(e)),r.componentDidCatch&&(r.componentDidCatch(e,s||{}),
a=1),a&&8&r.__g)return void(r.__g|=2)}catch(c){e=c}}throw it=0,e}},yn=0,ms=function(e){return e!=null&&e.constructor===Fe},
st.prototype.setState=function(e,t){var n=this.__s;n&&n!=this.state||(n=this.__s=Ae({},this.state)),typeof e=="function"&&
(e=e(Ae({},n),this.props)),e&&(Ae(n,e),this.__v&&(t&&this.__k.push(t),Nt(this)))},st.prototype.forceUpdate=function(e){this.
__v&&(this.__g|=4,e&&this.__h.push(e),Nt(this))},st.prototype.render=p,pe=[],it=0,wn=function(e,t){return e.__v.__b-t.__v.
__b},nt=Symbol(),vn=/(PointerCapture)$|Capture$/i,$t=0,Rt={},kn=0;var Dn,Y,Mn,Ot=Object.is,lt=0,Fn=[],dt=[],G=R,En=G.__r,Ln=G.diffed,On=G.__c,qn=G.unmount;function He(e){var t=Dn++;G.__h&&
G.__h(Y,t,lt||e),lt=0;var n=Y.__H||(Y.__H={__:[],__h:[]});return n.__[t]||(n.__[t]={})}function k(e){return lt=1,bs(Un,e)}
function bs(e,t,n){var s,r=He(2);return r.t=e,r.__c||(r.__=[n?n(t):Un(void 0,t),function(i){var a=(r.__N||r.__)[0],c=r.t(
a,i);Ot(a,c)||(r.__N=[c,r.__[1]],r.__c.setState({}))}],r.__c=Y,Y.__f||(Y.__f=!0,Y.shouldComponentUpdate=(s=Y.shouldComponentUpdate,
function(i,a,c){var d=this.__H;if(!d)return!0;var m=!1,u=this.props!=i;if(d.__.some(function(f){f.__N&&(m=!0,Ot(f.__[0],
f.__N[0])||(u=!0))}),s){var _=s.call(this,i,a,c);return m?_||u:_}return!m||u}))),r.__}function X(e,t){var n=He(3);!G.__s&&
It(n.__H,t)&&(n.__P=!0,n.__=e,n.u=t,Y.__H.__h.push(n))}function jn(e,t){var n=He(4);!G.__s&&It(n.__H,t)&&(n.__P=!1,n.__=
e,n.u=t,Y.__h.push(n))}function fe(e){return lt=5,ys(function(){return{current:e}},[])}function ys(e,t){var n=He(7);return It(n.__H,t)&&(n.__=e(),n.__H=t),n.__}function ie(e){var t=Y.context[e.__c],n=He(9);return n.c=e,t?(n.__==null&&(n.__=!0,t.sub(Y)),t.props.value):e.__}function Hn(e){for(var t,n=[],s=function(){try{je(t)}catch(r){e?G.__e(r,{__:(t=t.__P)&&t.__v}):(t.__c=function(){throw r},
n.push(t))}};t=dt.shift();)s();dt=n}function ws(){var e;do for(Hn(1);e=Fn.shift();){var t=e.__H;if(e.__P&&t)try{t.__h.some(
je),t.__h.some(qt),t.__h=[]}catch(n){t.__h=[],G.__e(n,e.__v)}}while(dt.length)}G.__k=Hn,G.__r=function(e){En&&En(e);var t=e.
__c,n=t.__H;n&&(Y==t?t.__h=[]:(n.__h.some(je),n.__h.some(qt)),n.__h=[],n.__.some(function(s){s.__N&&(s.__=s.__N),s.u=s.__N=
void 0})),Y=t,Dn=0},G.diffed=function(e){Ln&&Ln(e);var t=e.__c;t&&t.__H&&(t.__H.__h.length&&Bn(Fn.push(t)),t.__H.__.some(
function(n){n.u&&(n.__H=n.u)})),Y=null},G.__c=function(e,t){t.some(function(n){try{n.__h.some(je),n.__h=n.__h.filter(function(s){
return!s.__||qt(s)})}catch(s){n.__h=[function(){throw s}]}}),On&&On(e,t)},G.unmount=function(e){qn&&qn(e);var t,n,s=e.__c;
s&&s.__H&&(s.__H.__.some(function(r){try{if(r.__P&&r.__c){if(n===void 0){for(n=e.__;n&&(!n.__c||!n.__c.__P);)n=n.__;n=n&&
n.__c}r.__P=n,Bn(dt.push(r))}else je(r)}catch(i){t=i}}),s.__H=void 0,t&&G.__e(t,s.__v))};var In=typeof requestAnimationFrame==
"function";function vs(e){var t=function(){clearTimeout(n),In&&cancelAnimationFrame(s),setTimeout(e)},n=setTimeout(t,35),
s=In&&requestAnimationFrame(t)}function Bn(e){e!=1&&Mn==G.requestAnimationFrame||((Mn=G.requestAnimationFrame)||vs)(ws)}
function je(e){var t=e.__c;typeof t=="function"&&(e.__c=void 0,t())}function qt(e){e.__c=e.__()}function It(e,t){return!e||
e.length!=t.length||t.some(function(n,s){return!Ot(n,e[s])})}function Un(e,t){return typeof t=="function"?t(e):t}var N=await(await fetch("settings.json")).json();N.nodes=N.nodes.map(e=>new URL("..",location.href).pathname.slice(0,-1)+
e);var $e={on:!1},ks=/\/(Read|Get|GetTimeline|List(Timelines|Cursors|Recipients|Participants|Policies|Access))$/,ae={get:()=>sessionStorage.
getItem("token")??"",set:e=>sessionStorage.setItem("token",e)},W=class extends Error{constructor(n,s){super(n);this.status=
s}status;get transient(){return this.status===0||this.status===429||this.status>=500&&this.status!==501}},Ss=15e3;async function _e(e,t,n){
let s=new Headers(t&&{"Content-Type":"application/json"});ae.get()&&s.set("Authorization","Bearer "+ae.get());let r,i;try{
r=await fetch(e,{method:t?"POST":"GET",body:JSON.stringify(t),headers:s,redirect:"error",signal:AbortSignal.any([n,AbortSignal.
timeout(Ss)])}),i=await r.text()}catch{throw new W("the server does not answer",0)}if(r.ok)return i;r.status===401&&e.startsWith(
"/")&&dispatchEvent(new Event("refused"));let a=r.headers.get("Content-Type")??"";if(a.includes("json")){let{message:c,detail:d}=JSON.
parse(i);i=c??d??i}else(a.includes("html")||!i.trim())&&(i=`a proxy answers ${e} with the HTTP status ${r.status}`);throw new W(
i.trim(),r.status)}var Bt=0,Gn=[];function Wn(e,t){Bt=N.nodes.indexOf(e),Gn=t}function xs(e){let t=N.nodes.map((n,s)=>(e+
1+s)%N.nodes.length);return t.find(n=>!Gn.includes(N.nodes[n]))??t[0]}async function Dt(e,t,n){let s=Bt;try{return JSON.
parse(await _e(N.nodes[s]+e,t,n))}catch(r){throw r instanceof W&&r.transient&&!n.aborted&&(Bt=xs(s),dispatchEvent(new Event(
"failed"))),r}}async function h(e,t,n,s){let r="/tidemark.v1."+e;return $e.on&&ks.test(e)&&(t={...t,consistency:{local:{}}}),
s===void 0?Dt(r,t,n):JSON.parse(await _e(s+r,t,n))}var Me=(...e)=>t=>{if(!(t instanceof W&&e.includes(t.status)))throw t};function z(e,t={}){let n=new URLSearchParams(Object.entries(t).filter(s=>!!s[1]));return`#/${e}${n.size?"?"+n:""}`}var I=(e,t)=>{
location.hash=z(e,t)};function zn(){let[e,t]=k(location.hash);X(()=>{let r=()=>t(location.hash);return r(),addEventListener(
"hashchange",r),()=>removeEventListener("hashchange",r)},[]);let[,n,s]=/^#\/([^?]*)\??(.*)/.exec(e)??[];return{page:n||"\
overview",params:Object.fromEntries(new URLSearchParams(s))}}var Ts=Symbol.for("pv"),As=0;function o(e,t,n,s,r,i){t||(t={});var a,c,d=t;if("ref"in d&&typeof e!="function")for(c in d={},t)c=="ref"?a=t[c]:d[c]=t[c];
var m={type:e,props:d,key:n,ref:a,__k:null,__:null,__b:0,__e:null,__c:null,constructor:Ts,__v:--As,__i:-1,__u:0};return(r||
i)&&(m.__source=r,m.__self=i),R.vnode&&R.vnode(m),m}var q=50,M=e=>o("span",{class:`badge ${e.tone??""}`,children:e.children}),S=e=>o("p",{class:`note ${e.tone??""}`,role:e.
tone==="bad"?"alert":"status",children:e.children}),T=({of:e})=>e?o("time",{dateTime:e,title:e,children:[e.slice(0,19).replace(
"T"," ")," UTC"]}):o(p,{children:"\u2013"}),J=({id:e})=>o("a",{href:z("timeline",{id:e}),children:e}),ee=e=>o("a",{href:z(
"message",{timeline:e.timeline,seq:e.seq}),children:e.children??`#${e.seq}`}),y=e=>o("section",{"aria-label":e.title,children:[
o("div",{class:"row heading",children:[o("h2",{children:e.title}),o("div",{class:"row",children:e.tools})]}),e.children]}),
Z=e=>o("button",{type:"button","aria-pressed":e.on,onClick:()=>e.set(!e.on),children:e.children}),ne=({of:e})=>o("dl",{children:Object.
entries(e).map(([t,n])=>n?o(p,{children:[o("dt",{children:t}),o("dd",{children:n})]},t):null)});function v({of:{data:e,error:t},
children:n}){let s=t instanceof W?t:void 0;return o(p,{children:[t&&o(S,{tone:s?.status===403?"warn":"bad",children:[t.message,
s?.transient&&". Trying again",e!==void 0&&". What follows is the last answer","."]}),e!==void 0?n(e):!t&&o("p",{class:"\
soft","aria-busy":"true",children:"Loading\u2026"})]})}function x({name:e,rows:t,columns:n,empty:s="None.",id:r}){if(!t.
length)return o("p",{class:"soft",children:s});let i=Object.entries(n);return o("div",{class:"scroll",role:"group","aria\
-label":e,tabIndex:0,children:o("table",{"aria-label":e,children:[o("thead",{children:o("tr",{children:i.map(([a])=>o("t\
h",{scope:"col",children:a}))})}),o("tbody",{children:t.map((a,c)=>o("tr",{children:i.map(([d,m])=>o("td",{"data-label":d,
children:o("div",{children:m(a)})}))},r?.(a)??c))})]})})}function F(...e){let t=JSON.stringify(e),[n,s]=k({key:t,tokens:[]}),
r=n.key===t?n.tokens:[],i=a=>(a||r.length>0)&&o("div",{class:"row",children:[o("button",{disabled:!r.length,onClick:()=>s(
{key:t,tokens:r.slice(0,-1)}),children:"Previous"}),o("button",{disabled:!a,onClick:()=>s({key:t,tokens:[...r,a]}),children:"\
Next"}),o("span",{class:"soft",role:"status",children:["Page ",r.length+1]})]});return{token:r.at(-1)??"",buttons:i}}var Ft=e=>Object.
fromEntries(new FormData(e)),jt=({fields:e,values:t={},readOnly:n})=>o(p,{children:Object.entries(e).map(([s,{label:r,hint:i,
options:a,...c}])=>o("label",{children:[r,a?o("select",{name:s,disabled:n,children:a.map(d=>o("option",{selected:d===t[s],
children:d}))}):o("input",{name:s,defaultValue:t[s],placeholder:i,required:c.required,readOnly:n,type:c.type,autocomplete:"\
off",autocapitalize:"off",spellcheck:!1})]},s+t[s]))}),j=e=>o("form",{class:"row",onSubmit:t=>(t.preventDefault(),e.send(
Ft(t.currentTarget))),children:[o(jt,{fields:e.fields,values:e.values}),o("button",{class:"primary",children:e.button})]});var oe=$n(null),te=e=>ie(oe).caller.verbs.includes(e);function E({verb:e,label:t,...n}){let{caller:s,ask:r}=ie(oe);if(e&&
!s.verbs.includes(e))return null;let i=t&&`${t}: ${n.title}`,a=n.final?"final":void 0;return o("button",{class:a,"aria-l\
abel":i,onClick:()=>r(n),children:t??n.title})}function Cs(e){return e instanceof W&&e.transient?`The outcome is unknown\
: ${e.message}. Look before you repeat it.`:`Failed: ${e.message}.`}function Vn({action:e,closed:t}){let n=fe(null),[s]=k(
()=>new AbortController),[r,i]=k(e.values??{}),[a,c]=k(),[d,m]=[a?.tone==="",a?.tone==="good"];jn(()=>n.current.showModal(),
[]),X(()=>()=>s.abort(),[]);async function u(_){if(_.preventDefault(),d||m)return;let f=l=>c({tone:"",text:`${l} Closing\
 this does not undo what was sent.`});f("Waiting for the cluster.");try{c({tone:"good",text:await e.run(s.signal,r,f)})}catch(l){
c({tone:"bad",text:Cs(l)})}dispatchEvent(new Event("acted"))}return o("dialog",{ref:n,"aria-labelledby":"action","aria-d\
escribedby":"effect",onClose:t,children:o("form",{onSubmit:u,onInput:_=>i(Ft(_.currentTarget)),children:[o("h2",{id:"act\
ion",children:e.title}),o("p",{id:"effect",children:e.effect}),o(jt,{fields:e.fields??{},values:e.values,readOnly:d||m}),
o("h3",{children:"On the command line"}),o("pre",{children:e.command(r)}),o("div",{"aria-live":"polite",children:a&&o(S,
{tone:a.tone,children:a.text})}),o("div",{class:"row",children:[o("button",{type:"button",onClick:()=>n.current.close(),
children:a?"Close":"Cancel"}),e.run&&o("button",{class:e.final?"primary final":"primary","aria-disabled":d||m,children:"\
Confirm"})]})]})})}var H=3e3;async function Ue(e,t){for(e&&await new Promise(n=>setTimeout(n,e));document.hidden;)await new Promise(n=>document.
addEventListener("visibilitychange",n,{once:!0,signal:t}));t.aborted&&await new Promise(()=>{})}function b(e,t=[],n=0){let s=JSON.
stringify(t),[r,i]=k({}),[a,c]=k(0);return X(()=>{let d=new AbortController,{signal:m}=d;addEventListener("acted",()=>c(
a+1),{signal:m});let u=r.key===s?r.data:void 0;return(async()=>{for(let _=0;;){await Ue(_,m);let f;if(await e(m,u).then(
l=>u=l,l=>f=l),m.aborted||(i({key:s,data:u,error:f}),_=f?f instanceof W&&f.transient?H:0:n,!_))return}})(),()=>d.abort()},
[s,n,a]),r.key===s?r:{}}var Ge=class extends Error{constructor(n,s,r){super(s,r);this.reason=n}reason;name="DeviceError"};var Kn={};function Ht(e,t,n){if(e)return e;let s=globalThis.isSecureContext===!1?"This page is not in a secure context (https). ":
"";throw new Ge("UNSUPPORTED",`${s}There is no ${t} here: ${n}`)}function Ps(e,t,n){if(e?.byteLength===t)return new Uint8Array(
e);throw new Ge("INVALID_ARGUMENT",`${n} of setCryptography must return ${t} bytes`)}async function Ut(e){if(Kn.sha256)return Ps(await Kn.sha256(e),32,"sha256");let t=globalThis.process?.getBuiltinModule?.(
"node:crypto");if(t?.hash)return t.hash("sha256",e,"buffer");let n=Ht(globalThis.crypto?.subtle,"crypto.subtle","pass sh\
a256 to setCryptography");return new Uint8Array(await n.digest("SHA-256",e))}var Rs;var he=e=>(Rs??=new(Ht(globalThis.TextEncoder,"TextEncoder","add a polyfill"))).encode(e);function ge(e){let t="";for(let n of typeof e==
"string"?he(e):e)t+=String.fromCharCode(n);return btoa(t)}function mt(e=""){let t=atob(e),n=new Uint8Array(t.length);for(let s=0;s<
n.length;s++)n[s]=t.charCodeAt(s);return n}function Jn(e){return e.length/4*3-(e.endsWith("==")?2:e.endsWith("=")?1:0)}function We(e){let[t="",n=""]=/\.(\d+)/.exec(e)??[];return BigInt(Date.parse(e.replace(t,"")))*1000000n+BigInt(n.padEnd(
9,"0").slice(0,9))}function ut(e,t){for(let n=0,s=Math.min(e.length,t.length);n<s;n++)if(e.charCodeAt(n)!==t.charCodeAt(n))return e.codePointAt(
n)-t.codePointAt(n);return e.length-t.length}var Zn=e=>ge(e).replaceAll("+","-").replaceAll("/","_").replaceAll("=",""),Ee=()=>Zn(crypto.getRandomValues(new Uint8Array(
32))),Gt=async e=>new Uint8Array(await crypto.subtle.digest("SHA-256",he(e))),Qn={client_id:N.oidc_client_id,redirect_uri:location.
origin+location.pathname,...N.oidc_resource&&{resource:N.oidc_resource}};async function Xn(e,t){let{origin:n}=new URL(e);
if(![location.href,N.oidc_issuer,...N.oidc_origins??[],...N.search_urls??[]].some(i=>new URL(i).origin===n))throw new Error(
`the provider has an endpoint at ${n}; add that to --oidc-origins`);let r=await fetch(e,t).catch(()=>{throw new Error(`${n}\
 does not answer, or does not allow requests from ${location.origin}`)});return r.json().catch(()=>{throw new Error(`${e}\
 answers with the HTTP status ${r.status}, and no JSON`)})}async function eo(){let e=await Xn(N.oidc_issuer.replace(/\/$/,
"")+"/.well-known/openid-configuration");if(e.issuer!==N.oidc_issuer)throw new Error(`the provider names another issuer \
than --oidc-issuer: ${e.issuer??"none"}`);if(!e.authorization_endpoint||!e.token_endpoint)throw new Error("the provider \
has no page for signing in; paste one of its tokens");return e}async function to(){let e={state:Ee(),verifier:Ee(),hash:location.
hash};sessionStorage.setItem("attempt",JSON.stringify(e));let t=new URL((await eo()).authorization_endpoint),n={...Qn,response_type:"\
code",scope:N.oidc_scopes?.join(" ")??"openid",state:e.state,code_challenge:Zn(await Gt(e.verifier)),code_challenge_method:"\
S256",...N.oidc_audience&&{audience:N.oidc_audience}};for(let[s,r]of Object.entries(n))t.searchParams.set(s,r);location.
assign(t)}var Yn=e=>new Error(`the provider says ${[e.error,e.error_description].filter(Boolean).join(": ")||"nothing"}`);
async function no(){let e=new URLSearchParams(location.search);if(!e.has("state"))return;let t=JSON.parse(sessionStorage.
getItem("attempt")??"{}");if(sessionStorage.removeItem("attempt"),history.replaceState(null,"",location.pathname+(t.hash??
"")),e.get("state")!==t.state)throw new Error("this tab has not begun that sign-in");let n=e.get("code");if(!n)throw Yn(
Object.fromEntries(e));let s=new URLSearchParams({...Qn,grant_type:"authorization_code",code:n});s.set("code_verifier",t.
verifier);let r=await Xn((await eo()).token_endpoint,{method:"POST",body:s}),i=N.oidc_token==="id"?r.id_token:r.access_token;
if(!i)throw Yn(r);if(i.split(".").length!==3&&!i.startsWith("tmk_"))throw new Error("the provider gives no JSON Web Toke\
n; set --oidc-audience or --oidc-resource, or --oidc-token id");ae.set(i)}function oo(e,t){let n=new Map;for(let[,s,r="",i]of e.matchAll(/^(?:tidemark_)?(\w+)(?:\{(.*)\})? (\S+)$/gm)){if(!t.test(
s))continue;let a=Array.from(r.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g),([,c,d])=>[c,d]);n.has(s)||n.set(s,[]),n.get(s).push(
{labels:Object.fromEntries(a),value:Number(i)})}return n}var ze=e=>e.reduce((t,n)=>t+n,0),Pe=(e,t)=>e?.get(t)?.map(n=>n.
value)??[],Ve=(e,t)=>e?.has(t)?ze(Pe(e,t)):NaN,Le=({from:e,to:t},n)=>Math.max(0,ze(Pe(t,n))-ze(Pe(e,n)));function Ke(e,t){
let n=new Map;for(let{from:s,to:r}of e)for(let[i,a]of[[r,1],[s,-1]])for(let{labels:c,value:d}of i.get(t+"_bucket")??[]){
let m=c.le==="+Inf"?1/0:Number(c.le);n.set(m,(n.get(m)??0)+a*d)}return pt(.99,[...n].sort(([s],[r])=>s-r))}function pt(e,t){
let n=e*(t.at(-1)?.[1]??0),[s,r]=[0,0];for(let[i,a]of n>0?t:[]){if(a>=n)return i===1/0?s:s+(i-s)*(n-r)/(a-r);[s,r]=[i,a]}
return NaN}var be=e=>e.role==="MEMBER_ROLE_VOTER",Je=5*6e4,Ns=5e3,so=e=>"name of "+e;function $s(e){let t=e.filter(i=>!i.name),s=(V(
e)?.members??[]).filter(i=>!e.some(a=>a.name===i.node_id)),r=t.length===1&&s.length===1&&!s[0].reachable?s[0].node_id:void 0;
for(let i of t)i.name=r??/^https?:\/\/(\S+)/.exec(i.error)?.[1]??location.host}async function se(e,t){let n=AbortSignal.
any([e,AbortSignal.timeout(Ns)]),s=await Promise.all(N.nodes.map(async a=>{try{let c=await h("ClusterService/Status",{},
n,a);sessionStorage.setItem(so(a),c.node_id);let d=t&&oo(await _e(a+"/metrics",void 0,n),t);return{path:a,name:c.node_id,
status:c,metrics:d}}catch(c){return{path:a,name:sessionStorage.getItem(so(a))??"",error:c.message}}}));$s(s);let r=V(s),
i=s.filter(a=>!a.status).map(a=>a.path);return r&&Wn(s.find(a=>a.status===r).path,i),s}function V(e){let t=n=>2*Number(n.
term)+ +(n.role==="leader");return e.flatMap(n=>n.status??[]).sort((n,s)=>t(s)-t(n))[0]}function ft(e,t){let n=e.at(-1),
s=c=>c.nodes[t].status?.started_at,r=e.find(c=>c.nodes[t].metrics&&s(c)===s(n)),[i,a]=[r?.nodes[t].metrics,n.nodes[t].metrics];
return i&&a&&r!==n?[{from:i,to:a,seconds:(n.millis-r.millis)/1e3}]:[]}var ce=({alert:e})=>o("a",{href:z("runbook",{alert:e}),"aria-label":`What to do about ${e}`,children:"What to do"}),_t=({
of:e})=>o(p,{children:e.split(/(\[[^\]]+\]\([^)]+\)|`[^`]+`|\*\*[^*]+\*\*)/).map((t,n)=>{if(n%2===0)return t;if(t[0]==="\
`")return o("code",{children:t.slice(1,-1)});if(t[0]==="*")return o("strong",{children:t.slice(2,-2)});let[s,r]=t.slice(
1,-1).split("](");if(r[0]==="#")return o("a",{href:z("runbook",{alert:r.slice(1)}),children:o(_t,{of:s})});let i=r.includes(
"://")?r:("docs/"+r).replace("docs/../","");return i.includes(s)?o("code",{children:i}):o(p,{children:[o(_t,{of:s})," ",
o("span",{class:"soft",children:["(",i,")"]})]})})}),ro=({of:e})=>o(p,{children:e.trim().split(/\n{2,}/).map(t=>{if(/^(```|\||    )/.
test(t))return o("pre",{children:t.replace(/^```.*\n?/gm,"")});let[n,...s]=t.split(/^\d+\. /m);return o(p,{children:[n&&
o("p",{children:o(_t,{of:n})}),s.length>0&&o("ol",{class:"steps",children:s.map(r=>o("li",{children:o(_t,{of:r})}))})]})})});
function io({params:{alert:e=""}}){return o(v,{of:b(t=>_e("runbooks.md",void 0,t)),children:t=>{let[n,...s]=t.replace(/^# .*/,
"").split(/^## /m),r=s.map(a=>/(.*)\n([^]*)/.exec(a)),i=r.filter(([,a])=>a.toLowerCase()===e.toLowerCase());return o(p,{
children:[(i.length?i:r).map(([,a,c])=>o(y,{title:a,children:o(ro,{of:c})})),o(y,{title:"For every alert",tools:o("a",{href:z(
"runbook"),children:"All runbooks"}),children:o(ro,{of:n})})]})}})}function Ms({ended:e,readLocally:t}){let n=b(i=>se(i),[],H).data,s=n&&V(n);if(X(()=>{s?.leader_id&&e()},[s]),!n||s?.leader_id)
return null;if(!s)return o(S,{tone:"bad",children:["No node answers. ",o(ce,{alert:"TidemarkNodeDown"})]});let r=s.members.
filter(i=>!i.reachable).map(i=>i.node_id).join(", ");return o(S,{tone:"bad",children:["The cluster has no leader, so wri\
tes and up-to-date reads fail."," ",r&&`${s.node_id} does not reach ${r}. `,o(ce,{alert:"TidemarkNoLeader"})," ",o("butt\
on",{onClick:t,children:["Read what ",s.node_id," has"]})]})}function ao({quiet:e}){let[t,n]=k(!1),[s,r]=k($e.on);X(()=>{
let a=()=>n(!0);return addEventListener("failed",a),()=>removeEventListener("failed",a)},[]);function i(a){$e.on=a,r(a),
dispatchEvent(new Event("acted"))}return e?null:s?o(S,{tone:"warn",children:["Reads are local: they show what one node h\
as, and may lack acknowledged writes."," ",o("button",{onClick:()=>i(!1),children:"Read up to date"})]}):t?o(Ms,{ended:()=>n(
!1),readLocally:()=>i(!0)}):null}var Es=new Intl.NumberFormat("en",{maximumSignificantDigits:3}),w=e=>BigInt(e).toLocaleString("en"),D=(e,t)=>`${w(e)} ${t}${Number(
e)===1?"":"s"}`,ye=e=>Number.isFinite(e)?Es.format(e):"\u2013";function K(e){let[t,n]=[Number(e),0];for(;t>=1e3&&n<5;n++)
t/=1024;return Number.isFinite(t)?`${ye(t)} ${["B","KiB","MiB","GiB","TiB","PiB"][n]}`:"\u2013"}function O(e){let t=typeof e==
"number"?e:parseFloat(e??"");if(!Number.isFinite(t))return"\u2013";let s=[[86400,"d"],[3600,"h"],[60,"min"],[1,"s"]].find(
([r])=>Math.abs(t)>=r);return s?`${ye(t/s[0])} ${s[1]}`:`${ye(Math.round(t*1e5)/100)} ms`}var Ls={s:1,m:60,h:3600,d:86400,
w:7*86400,y:365*86400},Ye=e=>e.replace(/\s/g,"").replace(/^[\d.]+$/,"$&h");function ht(e){let t=0;if(Ye(e).replace(/(\d*\.?\d+)([smhdwy])/g,
(s,r,i)=>(t+=Number(r)*Ls[i],"")))throw new Error(`${e} is not a number of hours, or a duration such as 30d`);return`${Math.
round(t)}s`}var we=e=>Array.from(atob(e),t=>t.charCodeAt(0).toString(16).padStart(2,"0")).join("");function A(...e){let t=n=>/^[\w@%+=:,./-]+$/.
test(n)?n:`'${n.replaceAll("'","'\\''")}'`;return["tidemark",...e.filter(n=>typeof n=="string").map(t)].join(" ")}var co=["reader","writer","moderator"],lo="PARTICIPANT_ROLE_",Oe=e=>e.slice(lo.length).toLowerCase(),mo=e=>lo+e.toUpperCase(),
uo=(e,t)=>e!=="PARTICIPANT_ROLE_READER"||["read","tail","ack"].includes(t),po=(e,t)=>!e.verbs.includes(t)&&!!e.participant_verbs?.
includes(t);function qe(e,t){return po(e,t)?!!e.participant&&uo(e.participant.role,t):e.verbs.includes(t)}function fo(e,t,n,s){
if(!po(e,n))return"";if(!e.participant)return`Only participants have ${n}, and ${t} is no participant of ${s}.`;let{role:r,
first_seq_id:i}=e.participant,a=uo(r,n)?`sees it from #${w(i)} on`:`that role lacks ${n}`;return`${t} is a ${Oe(r)} in ${s}\
, and ${a}.`}var Ie="Participants need feature level 13, and the node that answers runs an older version",Ze=e=>e instanceof
W&&(e.status===501||/unknown field "(with_)?participants"/.test(e.message));function gt(e){throw Ze(e)?new Error(Ie):e}var Wt={Subject:e=>e.subject,Effect:e=>o(M,{tone:e.deny?"bad":"good",children:e.deny?"deny":"allow"}),Verbs:e=>e.verbs.join(
", "),Scope:e=>o(p,{children:[e.exact?`exactly ${e.scope}`:e.scope||"everywhere"," ",e.participants&&o(M,{children:"for \
participants"})]})};function Os(e,t,n,s){if(e.participants&&(!s||s.startsWith("_")))return!1;let r=e.scope.split("{sub}").
join(t);if(!e.deny&&r!==e.scope&&t.includes("/"))return!1;let i=!e.exact&&s.startsWith(r.endsWith("/")?r:r+"/");if(r&&r!==
s&&!i)return!1;let a=s==="_audit/admin"||s==="_audit/removals";return e.verbs.includes(n)&&(e.deny||!a)||n==="inspect"&&
e.deny&&e.verbs.includes("read")?!0:e.verbs.includes("admin")||a&&e.verbs.includes("audit")}async function qs(e,t){let n=async(i,a)=>(await h(
"AccessService/ListAccess",{kind:i,owner:a,page_size:1e3},t)).records,s=(await n("ACCESS_KIND_ROLE_ASSIGNMENTS",e)).map(
i=>"role:"+i.role_assignment.role);return(await Promise.all([e,"role:everyone",...s].map(i=>n("ACCESS_KIND_GRANTS",i)))).
flat().map(i=>i.grant)}function Is({principal:e,verb:t="read",timeline:n=""}){let[s,{caller:r}]=[te("admin"),ie(oe)],i=e??
r.principal,a=b(async c=>{let d=await h("AccessService/Can",{principal:e,timeline:n},c);return{can:qe(d,t),participation:fo(
d,i,t,n),grants:s&&!i.startsWith("_")?await qs(i,c):void 0}},[e,t,n]);return o(v,{of:a,children:({can:c,participation:d,
grants:m})=>o(p,{children:[o(S,{tone:c?"good":"warn",children:[c?"Yes":"No",": ",i," ",c?"has":"lacks"," ",t," on ",n||"\
the cluster",". ",d]}),m?o(x,{name:"Reasons",rows:m.filter(u=>Os(u,i,t,n)),columns:Wt,empty:"No grant applies."}):o("p",
{class:"soft",children:"Only an admin sees the grants behind this."}),o("p",{class:"soft",children:"Everything is denied\
 unless a grant allows it. A grant that denies wins, even over admin."}),o("pre",{children:A("can",t,n||!1,e&&`--princip\
al=${e}`)})]})})}var _o=({params:e})=>o(y,{title:"Who may do what, and why",children:[o(j,{fields:{principal:{label:"Can\
 principal",hint:"you"},verb:{label:"do verb",hint:"read",required:!0},timeline:{label:"on timeline",hint:"the whole clu\
ster"}},values:e,button:"Ask",send:t=>I("access",t)}),e.verb&&o(Is,{...e})]});async function yt(e,t){let{unconfirmed_members:n}=await h("AccessService/ChangeAccess",e,t).catch(gt);return n.length?`I\
t is in force, but not yet on ${n.join(", ")}.`:"It is in force on all members."}function bt(e){let{token:t,buttons:n}=F(),
s=b(r=>h("AccessService/ListAccess",{kind:e.kind,page_size:q,page_token:t},r),[t]);return o(y,{title:e.title,tools:e.tools,
children:[o(v,{of:s,children:({records:r})=>o(x,{name:e.title,rows:r.map(i=>i[e.field]),columns:e.columns})}),n(s.data?.
next_page_token)]})}var ho=e=>(e.verbs??"").split(/[\s,]+/).filter(Boolean),bo="only for participants",go=e=>e.holds===bo||
void 0,Bs=o(E,{title:"Grant verbs",effect:"The subject is a principal, or role:NAME. For the whole cluster use the comma\
nd line.",fields:{subject:{label:"Subject",required:!0},verbs:{label:"Verbs",hint:"read,tail",required:!0},scope:{label:"\
Scope",hint:"conv/",required:!0},holds:{label:"Holds",options:["in the whole scope",bo]}},command:e=>A("grant",e.subject||
"SUBJECT",ho(e).join()||"VERBS",e.scope||"SCOPE",go(e)&&"--participants"),run:(e,t)=>yt({grant:{subject:t.subject,verbs:ho(
t),scope:t.scope,participants:go(t)}},e)}),Ds=e=>o(E,{label:"Revoke",title:`Revoke ${e.verbs.join(", ")} of ${e.subject}`,
effect:e.deny?"What other grants allow is then allowed again.":"Streams that depend on it end.",command:()=>A("revoke",e.
subject,e.verbs.join(),e.scope||"--everywhere",e.exact&&"--exact",e.deny&&"--deny",e.participants&&"--participants"),run:t=>yt(
{revoke:e},t)}),Fs=o(E,{title:"Create a key",effect:"This page makes the key, and shows it once. The cluster gets only i\
ts hash.",fields:{name:{label:"Name",required:!0},principal:{label:"Principal",required:!0},hours:{label:"Lifetime in ho\
urs",hint:"2160, or 90d",required:!0}},command:e=>A("key","create",e.name||"NAME",`--principal=${e.principal||"PRINCIPAL"}`,
`--lifetime=${Ye(e.hours||"DURATION")}`),run:async(e,{name:t,principal:n,hours:s})=>{if(!isSecureContext)throw new Error(
"the browser computes hashes only with https, or on localhost");let[r,i]=["tmk_"+Ee(),ht(s)],a={name:t,principal:n,lifetime:i,
hash:ge(await Gt(r))};return`${await yt({create_key:a},e)} The key is ${r}`}}),js=({params:e})=>o(p,{children:[o(_o,{params:e}),
te("admin")?o(p,{children:[o(bt,{title:"Grants",kind:"ACCESS_KIND_GRANTS",field:"grant",tools:Bs,columns:{...Wt,Actions:Ds}}),
o(bt,{title:"Keys",kind:"ACCESS_KIND_KEYS",field:"key",tools:Fs,columns:{Name:t=>t.name,Principal:t=>t.principal,Issued:t=>o(
T,{of:t.issued_at}),Expires:t=>t.expires_at?o(T,{of:t.expires_at}):"never",Actions:({name:t})=>o(E,{label:"Revoke",title:`\
Revoke the key ${t}`,effect:"It stops working, and its streams end.",command:()=>A("key","revoke",t),run:n=>yt({revoke_key:t},
n)})}}),o("div",{class:"columns",children:[o(bt,{title:"Roles",kind:"ACCESS_KIND_ROLE_ASSIGNMENTS",field:"role_assignmen\
t",columns:{Principal:t=>t.principal,Role:t=>t.role}}),o(bt,{title:"Revoked credentials",kind:"ACCESS_KIND_REVOCATIONS",
field:"revocation",columns:{Principal:t=>t.principal,"Issued up to":t=>o(T,{of:t.not_before})}})]})]}):o("p",{class:"sof\
t",children:"The lists of keys and grants need the verb admin."})]}),yo=({params:e})=>ie(oe).caller.method!=="anonymous"?
o(js,{params:e}):o(y,{title:"You have not signed in",children:[o("p",{children:["Keys and grants need a cluster with cer\
tificates, and a principal. See ",o("code",{children:"docs/security.md"}),"."]}),o("div",{children:o("button",{onClick:()=>dispatchEvent(
new Event("refused")),children:"Sign in"})})]});var Qe=class{#e;constructor(t){this.#e=Array.from(t,n=>n.charCodeAt(0))}raw(t){for(let n of t)this.#e.push(n);return this}fixed(t,n){
let s=atob(t??"");for(let r=0;r<n;r++)this.#e.push(s.charCodeAt(r)||0);return this}u32(t){return this.#e.push(t>>>24,t>>>
16,t>>>8,t),this}u64(t=0n){let n=BigInt(t);return this.u32(Number(BigInt.asUintN(32,n>>32n))).u32(Number(BigInt.asUintN(
32,n)))}text(t=""){let n=he(t);return this.u32(n.length).raw(n)}async hash(t){return ge((await Ut(new Uint8Array(this.#e))).
subarray(0,t))}},wo=e=>new Qe(`tidemark timeline 1
`).raw(he(e)).hash(16);async function Hs(e){if(e.revision)return e.revision.original_content_hash??"";let t=Object.entries(
e.attributes??{}).sort(([s],[r])=>ut(s,r)),n=new Qe(`tidemark content 1
`).text(e.sender).text(e.type).u32(t.length);for(let[s,r]of t)n.text(s).text(r);return e.client_time?n.raw([1]).u64(We(e.
client_time)):n.raw([0]),n.raw(await Ut(mt(e.payload))).hash(32)}async function Us(e,t){let{source:n,revises:s}=t;if(!n&&
s?.compacted)return t.digest??"";let r=new Qe(`tidemark ${n?"reference":s?"revision":"message"} 1
`);return r.fixed(e,16).u64(t.seq_id).u64(t.server_time?We(t.server_time):1n<<63n).text(t.message_id),n?r.text(n.timeline).
u64(n.seq_id).fixed(n.digest,16):s?r.text(t.sender).u64(s.seq_id).u64(s.revision).fixed(s.content_hash,32):r.fixed(await Hs(
t),32).raw([0]),r.hash(16)}async function vo(e,t){let n=await Us(e,t).catch(()=>"");return!!n&&n===t.digest}var zt=2e3,Gs="which was trimmed or deleted, or edited after this inbox had left";function ve(e){let{data:t}=b(s=>h("Acc\
essService/Can",{timeline:e.timeline},s),[e.timeline]),n=t?qe(t,e.verb):$e.on;return e.on||n?o(Z,{on:e.on,set:e.set,children:"\
Show payloads"}):t?o("span",{class:"soft",children:["Payloads need the verb ",e.verb,"."]}):null}function Xe(e){try{return new TextDecoder(
"utf-8",{fatal:!0}).decode(mt(e))}catch{return}}function Ws({of:e}){let[t,n]=[Xe(e),K(Jn(e))],s=i=>i.length>zt?`${i.slice(
0,zt)}\u2026 (${n})`:i;if(t!==void 0)return o("div",{class:"payload",children:s(t)});let r=we(e.slice(0,2*zt));return o(
"details",{children:[o("summary",{children:["Binary, ",n]}),o("pre",{children:s(r.replace(/.{8}/g,"$& "))})]})}var wt=e=>Object.
entries(e).map(([t,n])=>`${t}=${n}`).join(`
`);function zs({of:{timeline:e,source:t,revision:n,revises:s,silent:r}}){let i=s?.compacted?"compacted":s?.superseded?"s\
uperseded":s?.gone&&"trimmed";return o(p,{children:[t&&o("div",{children:t.gone?`From ${t.timeline} #${t.seq_id}, ${Gs}`:
o(p,{children:["From ",o(ee,{timeline:t.timeline,seq:t.seq_id,children:[t.timeline," #",t.seq_id]})]})}),s&&!s.compacted&&
o("div",{children:[s.redacted?"Redacts ":"Edits ",o(ee,{timeline:t?.timeline??e,seq:s.seq_id})]}),r&&o(M,{children:"sile\
nt"}),i&&o(M,{children:i}),n&&o(M,{tone:"warn",children:n.redacted?"redacted":`revision ${n.revision}`})]})}var Vs=({source:e,
revision:t,revises:n})=>e?.gone||t?.redacted||n?.redacted||n?.superseded||n?.gone,Re=({of:e,shown:t})=>o(p,{children:[o(
zs,{of:e}),t?o(p,{children:[o(Ws,{of:e.payload}),o("div",{class:"payload soft",children:wt(e.attributes)})]}):!Vs(e)&&o(
"div",{class:"soft",children:"masked"})]});var vt="_audit/admin",kt=async(e,t,n)=>await h("TimelineService/Read",{timeline:vt,limit:t,...e?{before_seq_id:e}:{newest:!0}},
n).catch(Me(404))??null,Vt=o("p",{class:"soft",children:"There is no audit trail. Only a cluster with certificates keeps\
 one."});function Kt(e){let[t,n]=[Xe(e.payload)??"",`: ${e.attributes.outcome}`];return t.endsWith(n)?t.slice(0,-n.length):
t}var et={SeqId:e=>e.seq_id,Time:e=>o(T,{of:e.server_time}),Who:e=>o(p,{children:[e.sender,o("br",{}),o("small",{class:"\
soft",children:[e.attributes.how," ",e.attributes.from]})]}),Act:e=>e.type,Outcome:({attributes:{outcome:e}})=>o(M,{tone:e===
"done"?"good":e==="begun"?"":"warn",children:e}),Detail:Kt};async function ko(e,t){if(!isSecureContext)throw new Error("\
Not verified: the browser computes hashes only with https, or on localhost");for(let n of t.messages){if(n.revision||n.revises||
n.source||!await vo(e,n))throw new Error(`The digest chain is broken at #${n.seq_id}`);e=n.digest}return e}function Ks(){
let[e,t]=k(""),n=b(async s=>{let r=(await h("TimelineService/GetTimeline",{timeline:vt},s)).timeline,i=r.first_seq_id===
"1"?await wo(vt):r.trimmed_digest;for(let a=Number(r.first_seq_id),c=Number(r.last_seq_id);a<=c;){let d=Math.min(1e3,c-a+
1),m=await h("TimelineService/Read",{timeline:vt,from_seq_id:String(a),limit:d},s);i=await ko(i,m),a+=m.messages.length||
d,t(`Verified up to ${w(a-1)} of ${w(c)}.`),await Ue(a<=c?500:0,s)}if(i!==r.digest)throw new Error("The digest chain doe\
s not end at the head");return r});return o(p,{children:[!n.data&&!n.error&&o("p",{class:"soft",children:e}),o(v,{of:n,children:s=>o(
S,{tone:"good",children:["The whole chain is intact, from #",s.first_seq_id," to #",s.last_seq_id,". It ends with ",o("c\
ode",{children:we(s.digest)}),". Keep that elsewhere: whoever rewrites all disks can rewrite the chain."]})})]})}function So(){
let[e,t]=k(0),{token:n,buttons:s}=F(),r=b(async a=>{let c=await kt(n,q,a);return c?{...c,broken:await ko(c.previous_digest,
c).then(()=>"",d=>d.message)}:null},[n]),i=r.data&&o("button",{onClick:()=>t(e+1),children:"Verify the whole trail"});return o(
y,{title:"Administrative acts",tools:i,children:[e>0&&o(Ks,{},e),o(v,{of:r,children:a=>a?o(p,{children:[a.broken?o(S,{tone:"\
bad",children:[a.broken,"."]}):o(S,{tone:"good",children:"This browser has verified the digests of the entries on this p\
age."}),o(x,{name:"Acts",rows:a.messages.toReversed(),columns:et})]}):Vt}),s(r.data?.has_more?r.data.first_seq_id:void 0)]})}var xo=500,Js=`tidemark backup full.tmb
tidemark backup --after full.tmb increment.tmb
tidemark backup verify full.tmb increment.tmb`,St="rpc_backup_restore_point_timestamp_seconds";function le(e){let[,t,n,s,
r]=/^(.*?)(?:, up to index (\d+), (\d+) bytes, (?:complete as of (\S+)|may be stale))?$/s.exec(Kt(e));return{kind:t,index:n,
size:s,complete:r,stale:!!n&&!r}}async function Jt(e){let t;for(let[n,s]=["",0];s<xo;s+=100){let r=await kt(n,100,e);for(let i of r?.
messages.toReversed()??[]){if(i.type==="backup"&&i.attributes.outcome==="done"&&!le(i).stale){let{complete:a}=le(i);return a?
{point:Date.parse(a)}:{noneSince:Date.parse(i.server_time)}}t=Date.parse(i.server_time)}if(!r?.has_more)break;n=r.first_seq_id}
return{noneSince:t}}function Yt(e,t={}){let n=e.flatMap(a=>Pe(a.metrics,St)),s=Math.max(t.point??0,...n.map(a=>1e3*a));if(s)
return{point:s};let i=n.length>0&&n.length===V(e)?.members.length?Math.max(...e.map(({status:a})=>Date.parse(a?.started_at??
""))):NaN;return{noneSince:t.noneSince??(i||void 0)}}var Zt=({point:e,noneSince:t},n)=>(Date.parse(V(n)?.cluster_time??"")-
(e??t??NaN))/1e3;function Qt({of:e,nodes:t}){let n=r=>o(T,{of:new Date(r).toISOString()}),s=Zt(e,t);return e.point?o(p,{
children:[n(e.point),s>=0&&`, ${O(Math.round(s)||1)} ago`]}):o(p,{children:["not known",e.noneSince&&o(p,{children:["; n\
o complete backup since ",n(e.noneSince)]})]})}function Ys(){let e=te("audit"),t=b(async s=>e?Jt(s):{}),n=b(s=>se(s,RegExp(
St)));return o(v,{of:n,children:s=>{let r=Yt(s,t.data);return o(S,{tone:r.point?"":"warn",children:[o("strong",{children:[
"Restore point: ",o(Qt,{of:r,nodes:s}),"."]})," A restore brings back every write that was acknowledged before that mome\
nt, if the files were kept: the cluster knows only that it has sent them."]})}})}function Zs(e){let t=[],n=r=>[r.attributes.
node,r.attributes.from,r.sender,le(r).kind].join(),s=new Set;for(let r of e.filter(i=>i.type==="backup"||i.type==="resto\
re").reverse()){if(r.attributes.outcome!=="begun")s.add(n(r));else if(s.delete(n(r)))continue;t.push(r)}return t}var Qs={
Time:et.Time,Who:et.Who,Act:e=>o(p,{children:[e.type,o("br",{}),o("small",{class:"soft",children:le(e).kind})]}),Outcome:et.
Outcome,Node:e=>e.attributes.node,"Log index":e=>le(e).index&&w(le(e).index),Size:e=>le(e).size&&K(le(e).size),"Complete\
 as of":e=>{let{complete:t,stale:n}=le(e);return n?o(M,{tone:"warn",children:"may be stale"}):t&&o(T,{of:t})}};function To(){
let{token:e,buttons:t}=F(),n=b(s=>kt(e,xo,s),[e]);return o(p,{children:[o(Ys,{}),o(y,{title:"Backups and restores",children:[
o(v,{of:n,children:s=>s?o(p,{children:[o("p",{class:"soft",children:["From #",s.first_seq_id," to #",s.last_seq_id," of \
the audit trail."]}),o(x,{name:"Backups",columns:Qs,empty:"None in this part of the trail.",rows:Zs(s.messages)})]}):Vt}),
t(n.data?.has_more?n.data.first_seq_id:void 0)]}),o(y,{title:"Take one",children:[o("p",{children:["A backup has every m\
essage, so only the command line takes one. See ",o("code",{children:"tidemark backup --help"}),"."]}),o("pre",{children:Js})]})]})}var en=({user:e})=>o("a",{href:z("conversations",{user:e}),children:e});function Ao(e){let{token:t,buttons:n}=F(e),s=b(async r=>{
try{let i={...e,page_size:q,page_token:t};return await h("TimelineService/ListParticipants",i,r).catch(Me(404))??{participants:[],
next_page_token:""}}catch(i){if(Ze(i))return null;throw i}},[e,t]);return{page:s,buttons:n(s.data?.next_page_token)}}var Co={
Role:e=>Oe(e.role),"Sees from":e=>`#${w(e.first_seq_id)}`,Joined:e=>o(T,{of:e.joined_at})};async function Po(e,t){let{conversation:n}=await h(
"TimelineService/SetParticipants",e,t).catch(gt);return n?`It is done. ${e.timeline} has ${D(n.count,"participant")}.`:"\
It is done."}var Xt="all messages";function Ro(e,t,n,s){return{fields:{...t,role:{label:"Role",options:co},sees:{label:"\
Sees",options:[n,Xt]}},values:s,command:({user:r=s.user,role:i,sees:a})=>A("participants",e,`--add=${r||"USER"}`,`--role\
=${i}`,a===Xt&&"--history=all"),run(r,{user:i=s.user,role:a,sees:c}){let d=c===Xt?"1":"0";return Po({timeline:e,add:[{user:i,
role:mo(a),first_seq_id:d}]},r)}}}var Xs=({timeline:e})=>o(E,{title:"Add a participant",effect:"The user gets what the g\
rants for participants allow. History that it is given stays until it is removed.",...Ro(e,{user:{label:"User",required:!0}},
"new messages",{role:"writer"})}),er=({timeline:e,user:t,role:n})=>o("div",{class:"row",children:[o(E,{label:"Change",title:`\
Change the participant ${t}`,effect:"A participant keeps the history that it has. If the user has left meanwhile, this a\
dds it again.",...Ro(e,{},"the same messages",{user:t,role:Oe(n)})}),o(E,{label:"Remove",title:`Remove the participant ${t}`,
final:!0,effect:"Its subscriptions end, its read marks are deleted, and nothing that is written afterwards reaches it.",
command:()=>A("participants",e,`--remove=${t}`),run:s=>Po({timeline:e,remove:[t]},s)})]}),tr=({of:e})=>o(ne,{of:{Count:`${D(
e.count,"participant")}, in version ${e.version}`,"Fan-out":e.fan_out?"to the inbox of each participant":"off: participa\
nts read the timeline itself","Read marks":e.private_read_marks?"private":"shown to all participants"}});function No({timeline:e}){
let{page:t,buttons:n}=Ao({timeline:e}),s=b(i=>h("AccessService/Can",{timeline:e},i),[e]).data,r=!!t.data&&!!s?.verbs.includes(
"recipients");return o(y,{title:"Participants",tools:r&&o(Xs,{timeline:e}),children:[o(v,{of:t,children:i=>i?o(p,{children:[
i.conversation&&i.conversation.version!=="0"&&o(tr,{of:i.conversation}),o(x,{name:"Participants",rows:i.participants,id:a=>a.
user,empty:"Nobody.",columns:{User:a=>o(en,{user:a.user}),...Co,...r&&{Actions:er}}})]}):o(S,{children:[Ie,"."]})}),n]})}
function nr({user:e}){let{page:t,buttons:n}=Ao({user:e});return o(y,{title:`Conversations of ${e}`,children:[o(v,{of:t,children:s=>s?
o(x,{name:"Conversations",rows:s.participants,empty:"None that you may see.",columns:{Timeline:r=>o(J,{id:r.timeline}),...Co}}):
o(S,{children:[Ie,"."]})}),n,o("pre",{children:A("participants",`--user=${e}`)})]})}var $o=({params:{user:e}})=>o(p,{children:[
o(j,{fields:{user:{label:"User",required:!0}},values:{user:e},button:"List",send:t=>I("conversations",t)}),e?o(nr,{user:e}):
o("p",{class:"soft",children:"Name a user to see where it is a participant."})]});var or=({role:e,first_seq_id:t})=>e==="PARTICIPANT_ROLE_UNSPECIFIED"?"was removed":`is a ${Oe(e)}, and sees from #${w(t)}`;
function sr({timeline:e,appended:t,participant:n,gone_seq_id:s,trimmed_first_seq_id:r,deleted_last_seq_id:i}){return n?o(
p,{children:[o(en,{user:n.user})," ",or(n)]}):t?o(p,{children:["appended ",o(ee,{timeline:e,seq:t.seq_id})]}):s?`appende\
d #${s}, which is gone`:r?`trimmed before #${r}`:`deleted up to #${i}`}async function tn(e,t,n){try{let s={...e,with_participants:!t||
void 0};return{...await Dt("/v1/changes",s,n),old:t}}catch(s){if(t||!Ze(s))throw s;return tn(e,!0,n)}}async function rr(e,t,n){
let s=n&&!n.more?{position:n.position}:{now:!0},r=await tn({...e,...s},!!n?.old,t);return{changes:[...r.changes.toReversed(),
...n?.changes??[]].slice(0,q),position:r.position,more:"position"in s&&!r.caught_up,old:r.old}}async function ir(e,t,n){
let s=await tn({...e,position:t||void 0},!1,n),[r,i]=[s.changes.slice(0,q),s.changes.length>q],a=i?r.at(-1).position:s.position;
return{changes:r,position:a,more:i||!s.caught_up,old:s.old}}function Mo({params:{prefix:e}}){let[[t,n],[s,r]]=[k(!0),k(!1)],
{token:i,buttons:a}=F(e,t),c={prefix:e,without_content:!s},d=b((u,_)=>t?rr(c,u,_):ir(c,i,u),[c,t,i],t?H:0);return o(p,{children:[
o(j,{fields:{prefix:{label:"Prefix"}},values:{prefix:e},button:"List",send:u=>I("changes",u)}),o(y,{title:t?"From now on\
, newest first":"From the oldest that is kept",tools:o(p,{children:[o(Z,{on:t,set:n,children:"Live"}),o(ve,{verb:"change\
s",timeline:e,on:s,set:r})]}),children:[o(v,{of:d,children:({changes:u,more:_,old:f})=>o(p,{children:[f&&o(S,{children:[
Ie,"."]}),t&&_&&o(S,{tone:"warn",children:"Changes come faster than this page takes them. It skips some."}),o(x,{name:"C\
hanges",rows:u,id:l=>l.position,empty:"No change yet.",columns:{Timeline:l=>o(J,{id:l.timeline}),Change:sr,Time:l=>l.appended&&
o(T,{of:l.appended.server_time}),Sender:l=>l.appended?.sender,Content:l=>l.appended&&o(Re,{of:l.appended,shown:s})}})]})}),
!t&&a(d.data?.more?d.data.position:void 0)]})]})}var Be=e=>Number(e.uptime_millis);function ar(e,t){let[n,s]=[(Be(t)-Be(e))/1e3,[...t.bucket_seconds,1/0]],r=(i,a)=>Math.
max(0,Number(a)-Number(i));return t.stages.map(({stage:i,messages:a,buckets:c},d)=>{let m=e.stages[d];return{gateway:t.gateway,
stage:i,messages:a,seconds:n,rate:r(m.messages,a)/n,buckets:s.map((u,_)=>[u,r(m.buckets[_],c[_])])}})}function cr(e){let t=fe(
[]);return t.current=e.map(n=>[...(t.current.find(s=>s[0].gateway===n.gateway)??[]).filter(s=>Be(s)<Be(n)&&Be(s)>Be(n)-Je),
n]),t.current.flatMap(n=>ar(n[0],n.at(-1)))}function Eo({of:e}){let t=cr(e.figures),n=r=>e.figures.find(i=>i.gateway===r),
s=r=>r===void 0?"\u2013":w(r);return o(p,{children:[o(y,{title:"Gateways",children:o(x,{name:"Gateways",rows:e.gateways,
empty:"No gateway is attached.",columns:{Gateway:r=>r,State:r=>e.silent_gateways.includes(r)?o(M,{tone:"bad",children:"s\
ilent"}):o(M,{tone:"good",children:"answers"}),Sessions:r=>s(n(r)?.sessions),Slow:r=>s(n(r)?.slow_sessions),Up:r=>O(Number(
n(r)?.uptime_millis)/1e3)}})}),t.length>0&&o(y,{title:"Delivery",children:[o(x,{name:"Delivery",rows:t,columns:{Gateway:r=>r.
gateway,Stage:r=>r.stage,"Since its start":r=>w(r.messages),"A second":r=>ye(r.rate),p50:r=>O(pt(.5,r.buckets)),p99:r=>O(
pt(.99,r.buckets)),Over:r=>O(r.seconds||NaN)}}),o("small",{class:"soft",children:"A message counts for each session. Tim\
es run from its append. Rates and times are of all sessions, since you opened this page, and five minutes at most."})]})]})}var xt=e=>`${e.user}#${e.device}`;function lr({of:e}){let t=b(async n=>{let{sessions:s}=await h("SessionService/ListSess\
ions",{user:e.user,limit:1e3},n),r=s.find(i=>i.device===e.device)?.subscriptions??[];return Promise.all(r.map(async i=>{
let a=await h("TimelineService/GetTimeline",{timeline:i.timeline,without_content:!0},n).catch(Me(403,404));return{...i,head:a?.
timeline.last_seq_id}}))},[xt(e)]);return o(y,{title:`Position of ${xt(e)}`,children:o(v,{of:t,children:n=>o(x,{name:"Po\
sitions",rows:n,empty:"It follows no timeline.",columns:{Timeline:s=>o(J,{id:s.timeline}),"Pushed up to":s=>w(s.last_seq_id),
Head:s=>s.head?w(s.head):"empty, or not yours to see",Behind:s=>s.head&&w(BigInt(s.head)-BigInt(s.last_seq_id))}})})})}var dr=({
of:{user:e,device:t}})=>o(E,{verb:"admin",label:"Close",title:`Close the session of ${e}#${t}`,effect:"The device loses \
nothing, and may connect again. To keep it out, revoke its credentials.",command:()=>A("session","close",e,t),run:async n=>(await h(
"SessionService/CloseSession",{user:e,device:t},n)).found?"Its gateway was told to close it.":"The leader knows no such \
session."});function Lo({params:e}){let{user:t,timeline:n}=e,[[s,r],[i,a]]=[k(!1),k()],{token:c,buttons:d}=F(t,n,s),m={user:t,
timelines:n?[n]:[],slow_only:s,limit:q,with_figures:!0,...JSON.parse(c||"{}")},u=b(l=>h("SessionService/ListSessions",m,
l),[m],H),_=u.data?.truncated?u.data.sessions.at(-1):void 0,f=fe(void 0);return f.current=u.data??f.current,o(p,{children:[
f.current&&o(Eo,{of:f.current}),i&&o(lr,{of:i}),o(y,{title:"Sessions",tools:o(Z,{on:s,set:r,children:"Slow ones only"}),
children:[o(j,{fields:{user:{label:"User"},timeline:{label:"Follows timeline"}},values:e,button:"List",send:l=>I("device\
s",l)}),o(v,{of:u,children:({sessions:l})=>o(x,{name:"Sessions",rows:l,id:xt,columns:{User:g=>g.user,Device:g=>g.device,
Gateway:g=>`${g.gateway}, by ${g.transport}`,App:g=>g.app_version,Age:g=>O(Number(g.age_millis)/1e3),Unsent:g=>o(p,{children:[
K(g.unsent_bytes)," ",g.slow&&o(M,{tone:"warn",children:"slow"})]}),Actions:g=>o("div",{class:"row",children:[o("button",
{"aria-label":`Position of ${xt(g)}`,onClick:()=>a(g),children:"Position"}),o(dr,{of:g})]})}})}),d(_&&JSON.stringify({after_user:_.
user,after_device:_.device}))]})]})}var ke=e=>e.at(-1).nodes,de=e=>t=>ke(t).filter(n=>e(s=>Ve(n.metrics,s),n)).map(n=>n.name),Tt=e=>t=>ke(t).filter((n,s)=>ft(
t,s).some(e)).map(n=>n.name),Oo=e=>t=>ke(t).filter((n,s)=>e(t.map(r=>r.nodes[s]))).map(n=>n.name),qo=e=>ke(e).some(({status:t})=>t?.
leader_id),nn=e=>1-e("disk_free_bytes")/e("disk_size_bytes"),mr=e=>ke(e).flatMap(t=>t.status?.members??[]).filter(t=>!t.
reachable).map(t=>t.node_id),ur=e=>t=>(V(ke(t))?.members??[]).filter(e).map(n=>n.node_id),pr=[["TidemarkNodeDown","criti\
cal","A node does not answer.",de((e,t)=>!t.status)],["TidemarkMemberUnreachable","critical","A member is not reached by\
 another one.",mr],["TidemarkNoLeader","critical","The cluster has no leader, and takes no writes.",e=>V(ke(e))&&!qo(e)?
["cluster"]:[]],["TidemarkStandstill","critical","A node has work, and makes no progress.",Oo(e=>e.some(t=>Pe(t.metrics,
"raft_standstill_seconds").some(n=>n>5)))],["TidemarkDiskAlmostFull","critical","A disk is more than 90 % full, or close\
 to the reserve of its node.",de(e=>nn(e)>.9||e("disk_free_bytes")<4*e("disk_reserve_bytes"))],["TidemarkNodeRestarts","\
warning","A node ends and starts again and again.",Oo(e=>new Set(e.flatMap(t=>t.status?.started_at??[])).size-1>2)],["Ti\
demarkLeaderChanges","warning","The leader changes again and again.",Tt(e=>Le(e,"raft_leader_changes_total")>12)],["Tide\
markFollowerLags","warning","A node is more than ten seconds behind the leader.",e=>qo(e)?de(t=>t("raft_staleness_second\
s")>10)(e):[]],["TidemarkFsyncSlow","warning","One in a hundred syncs of the log takes more than 100 ms.",Tt(e=>Ke([e],"\
raft_log_append_seconds")>.1)],["TidemarkDiskFilling","warning","A disk is more than 80 % full.",de(e=>nn(e)>.8&&nn(e)<=
.9)],["TidemarkCertificateExpires","warning","The certificate of a node expires within 14 days.",de(e=>e("tls_expiry_tim\
estamp_seconds")-Date.now()/1e3<14*86400)],["TidemarkKeysUnusable","warning","A node cannot use its new TLS files, or re\
ad the keys for tokens.",de(e=>e("tls_files_broken")===1||e("auth_token_keys_broken")===1)],["TidemarkInsecure","warning",
"Anybody who reaches a node can read and delete everything.",de(e=>e("insecure")===1)],["TidemarkCallsRefused","warning",
"A node refuses calls because too much is in flight.",Tt(e=>Le(e,"rpc_calls_refused_total")/e.seconds>.1)],["TidemarkClo\
cksApart","warning","The clock of a member is more than 500 ms off.",ur(e=>Math.abs(parseFloat(e.clock_offset??""))-parseFloat(
e.clock_error??"")>.5)],["TidemarkRetentionHeldBack","warning","Nothing is deleted by age, because the clocks disagree.",
de(e=>e("raft_clock_agreed")===0&&e("raft_is_leader")===1)],["TidemarkSnapshotInstallsRepeat","warning","A node needs on\
e snapshot after the other.",Tt(e=>Le(e,"raft_snapshots_installed_total")>2.5)],["TidemarkErasureOverdue","warning","Rem\
oved text is not erased from a server's files in time.",de(e=>e("erasure_pending_seconds")>e("erasure_deadline_seconds"))],
["TidemarkCacheTooSmall","warning","A cache of the store is too small.",e=>ke(e).flatMap(t=>(t.metrics?.get("store_memor\
y_short")??[]).filter(n=>n.value>.5).map(n=>`${t.name} (${n.labels.flag})`))],["TidemarkBackupTooOld","warning","No node\
 has delivered a backup for 26 hours.",(e,t)=>t>26*3600?["cluster"]:[]]],fr=3600,_r=[["TidemarkHookStopped","critical","\
No server works for a hook.",e=>e.status==="stopped"||e.status==="silent"],["TidemarkHookLags","critical","A hook is mor\
e than five minutes behind.",e=>e.lag>300],["TidemarkHookGap","critical","A hook has missed changes, and its backend mus\
t catch up by itself.",e=>e.gapAge<fr],["TidemarkHookFails","warning","A hook cannot deliver its events.",e=>e.status===
"failing"],["TidemarkHookRefused","warning","The endpoint of a hook has refused events for good.",e=>e.refused>0]],Io=["\
TidemarkNotScraped","TidemarkNodesDiffer","TidemarkComparisonTooOld","TidemarkServerDown","TidemarkNoGateway","TidemarkG\
atewayDetached","TidemarkGatewayRefuses","TidemarkBeforeAppendFails","TidemarkArrivalDrops"],on=(...e)=>_r.map(([t,n,s,r])=>({
name:t,severity:n,summary:s,about:e.filter(r).map(i=>i.name)})).filter(t=>t.about.length),Bo=(e,...t)=>pr.map(([n,s,r,i])=>({
name:n,severity:s,summary:r,about:[...new Set(i(...t))]})).filter(n=>n.about.length).concat(on(...e)).sort((n,s)=>n.severity.
localeCompare(s.severity));var Ne="hooks/",me=e=>typeof e=="string"?e:"",Do=e=>Number.isSafeInteger(e)?Number(e):0,sn=e=>Object(e);function Fo({attributes:e}){
try{return sn(JSON.parse(e.state??""))}catch{return{}}}function hr(e,t){let n=Fo(e),s=c=>(t-Date.parse(me(c)))/1e3,r=s(n.
reported_at),i=!(r<=Number(n.lease_seconds)),a=Math.max(0,...Object.values(sn(n.streams)).map(c=>Number(sn(c).lag_seconds)||
0));return{name:e.timeline.slice(Ne.length),status:n.stopped?"stopped":i?"silent":n.failing?"failing":"active",server:me(
n.server),endpoint:me(n.endpoint),prefix:me(n.prefix),events:Array.isArray(n.events)?n.events.map(me):[],reportedAt:me(n.
reported_at),lag:n.stopped||i?a+Math.max(0,r):a,lastError:me(n.last_error),lastErrorAt:me(n.last_error_at),refused:Do(n.
refused),gaps:Do(n.gaps),lastGapAt:me(n.last_gap_at),gapAge:s(n.last_gap_at)}}var gr=e=>!e.timeline.includes("/",Ne.length)&&
"reported_at"in Fo(e);async function At(e){let t={prefix:Ne,page_size:1e3,without_content:!0},{timelines:n,next_page_token:s}=await h(
"TimelineService/ListTimelines",t,e),[r,i]=[n.filter(gr),!!s];if(!r.length)return{hooks:[],more:i};let a=performance.now(),
{cluster_time:c}=await h("ClusterService/Status",{},e),d=(Date.parse(c??"")||Date.now())-(performance.now()-a);return{hooks:r.
map(m=>hr(m,d)),more:i}}var br={active:"good",failing:"bad",stopped:"warn",silent:"bad"},jo=e=>`${Ne}${e.name}/refused`,yr=e=>({title:"Send them\
 again",effect:"The hook's server posts the refused events again, after newer ones of their timelines. Those that the en\
dpoint still refuses are kept.",command:()=>A("hooks","resend",e.name),async run(t){let n={timeline:jo(e),without_content:!0},
s={resend:(await h("TimelineService/GetTimeline",n,t)).timeline.last_seq_id};return await h("TimelineService/UpdateTimel\
ine",{timeline:Ne+e.name,set:s},t),`The server of ${e.name} is asked to send them.`}});function wr({hook:e}){let[t,n]=k(
!1),[s,r]=[Ne+e.name,jo(e)],i=b(u=>h("AccessService/Can",{timeline:s},u)).data,a={timeline:r,newest:!0,limit:q,without_content:!t},
c=b(u=>h("TimelineService/Read",a,u),[t],H),d=o("span",{class:"soft",children:"masked"}),m=o(p,{children:[o(ve,{verb:"re\
ad",timeline:r,on:t,set:n}),i&&qe(i,"recipients")&&o(E,{...yr(e)})]});return o(y,{title:"Refused events",tools:m,children:[
o(v,{of:c,children:({messages:u})=>o(x,{name:"Refused events",rows:u.toReversed(),id:_=>_.seq_id,columns:{Refused:_=>o(T,
{of:_.server_time}),Type:_=>_.type,Answer:_=>t?o("div",{class:"payload",children:_.attributes.answer}):d,Event:_=>t?o("c\
ode",{class:"payload",children:Xe(_.payload)}):d}})}),e.refused>q&&o("p",{class:"soft",children:["The older ones are in ",
o(J,{id:r}),"."]})]})}function vr({hook:e}){return o(p,{children:[o(y,{title:`The hook ${e.name}`,children:[on(e).map(t=>o(
S,{tone:t.severity==="critical"?"bad":"warn",children:[t.summary," ",o(ce,{alert:t.name})]})),o(ne,{of:{Endpoint:e.endpoint,
Events:e.events.join(", "),Timelines:e.prefix?`beginning with ${e.prefix}`:"all",Server:e.server,"Last report":o(T,{of:e.
reportedAt}),Gaps:e.gaps>0&&o(p,{children:[w(e.gaps),", the last at ",o(T,{of:e.lastGapAt})]})}})]}),e.refused>0&&o(wr,{
hook:e})]})}function kr({hooks:e}){return o(x,{name:"Hooks",rows:e,id:t=>t.name,empty:"No hook that you may see has run.",
columns:{Hook:t=>o("a",{href:z("hooks",{name:t.name}),children:t.name}),State:t=>o(M,{tone:br[t.status],children:t.status}),
Lag:t=>O(t.lag),Refused:t=>t.refused?o(M,{tone:"warn",children:D(t.refused,"event")}):"none","Last error":t=>t.lastError?
o(p,{children:[o("div",{class:"payload",children:t.lastError}),o("small",{class:"soft",children:o(T,{of:t.lastErrorAt})})]}):
"none"}})}function Ho({params:{name:e}}){return o(v,{of:b(At,[],H),children:({hooks:t,more:n})=>{let s=e?t.find(r=>r.name===
e):t[0];return o(p,{children:[o(y,{title:"All hooks",children:[o(kr,{hooks:t}),n&&o(S,{tone:"warn",children:["There may \
be more: see ",o("code",{children:A("hooks","status")}),"."]}),o("small",{class:"soft",children:"The lag is the age of t\
he oldest change that the endpoint may lack. The last error stays after a recovery. A hook is silent if no server has re\
ported within its lease."})]}),s&&o(vr,{hook:s},s.name),e&&!s&&o(S,{tone:"warn",children:["There is no hook ",e," that y\
ou may see."]})]})}})}var Sr=65536,xr=16384;async function Uo(e,t){let n=Ee(),s=(i,a=e,c=t)=>Promise.all(a.map(d=>h("ClusterService/Audit",{audit_id:n,
...i},c,d.path)));async function r(i){await s({arm:i}),await s({advance:i},e.slice(0,1));let[a,c,d,m]=["",Sr,0,0];for(;;){
let u=await s({part:{after_key:a,max_records:c}}),_=u[0];if(u.every(f=>f.digest===_.digest&&f.records===_.records&&f.more===
_.more)){if([a,d,m]=[_.last_key,d+Number(_.records),m+Number(_.bytes)],!_.more)break}else if(c>1)c/=2;else{let f=u.map((l,g)=>`${e[g].
name} has ${l.last_is||"nothing"}`);throw new Error(`the nodes differ: ${f.join("; ")}. See the runbook TidemarkNodesDif\
fer`)}}return`No difference: ${D(e.length,"node")} with the same ${D(d,"record")} (${K(m)}) at log index ${w(i)}.`}try{for(let i=256;;i*=
4){let a=(await s({end:!0})).map(c=>Number(c.applied_index));try{return await r(String(Math.max(...a)+i))}catch(c){if(!(c instanceof
W)||![400,409].includes(c.status)||i>=xr)throw c}}}finally{await s({end:!0},e,new AbortController().signal).catch(()=>{})}}var Tr={id:{label:"Id of the new node",required:!0},dir:{label:"Its empty data directory",required:!0},client:{label:"Cl\
ient address",required:!0},raft:{label:"Raft address",required:!0},http:{label:"HTTP address",required:!0}},Go=e=>e.replace(
/:\d*$/,"");function Ar({raft_address:e},t){let n=r=>`${Go(e)}:${Number(e.split(":").at(-1))+r}`,s=t.length+1;for(;t.some(
r=>r.node_id===`n${s}`);)s++;return{id:`n${s}`,dir:"/var/lib/tidemark",client:n(-1),raft:e,http:n(1)}}function Cr(e,t,n,s){
let[r,i]=[s.id??"",t.filter(d=>d.reachable).map(d=>d.client_address)],a=new Set([s.client,s.http].map((d="")=>`--host=${Go(
d).replace(/[[\]]/g,"")}`)),c=[`--tls-cert=certs/node-${r}.crt`,`--tls-key=certs/node-${r}.key`,"--tls-ca=certs/ca.crt",
"--tls-crl=certs/ca.crl"];return[A("member","remove",e.node_id),"# Then you run, with the other settings of your nodes:",
...n?[A("cert","node",r,...a)]:[],A("serve",`--node-id=${r}`,`--data-dir=${s.dir}`,`--listen=${s.client}`,`--raft-listen\
=${s.raft}`,`--http-listen=${s.http}`,...n?c:[],`--join=${i}`)].join(`
`)}async function Pr(e,t,n){for(;;await Ue(H,t)){let s=V(await se(t))?.members??[],r=s.find(i=>i.node_id===e);if(r?.reachable&&
be(r))return`${e} has joined, has caught up, and votes. The members are ${s.map(i=>i.node_id).join(", ")}.`;n(s.length?r?
r.reachable?`${e} has joined, and catches up. Its lag is ${w(r.lag)}.`:`${e} has joined, but the members do not reach it\
 at ${r.raft_address}.`:`Start ${e} now. Waiting for it to join.`:"No node answers.")}}function Wo({member:e,members:t}){
let[n,s]=[e.node_id,ie(oe).caller.method!=="anonymous"];return o(E,{final:!0,label:"Replace",title:`Replace ${n}`,fields:Tr,
values:Ar(e,t),effect:`This removes ${n} for good: its data directory can never come back. If it is only stopped, start \
it
        instead. You then start the new node, and this dialog watches it until it votes.`,command:r=>Cr(e,t,s,r),run:async(r,{
id:i},a)=>{if(t.some(c=>c.node_id===i&&c!==e))throw new Error(`${i} is a member already`);return await h("ClusterService\
/RemoveMember",{node_id:n},r),`${n} is removed. ${await Pr(i,r,c=>a(`${n} is removed. ${c}`))}`}})}var rn={Member:e=>o("strong",{children:e.node_id}),Role:e=>e.leader?"leader":be(e)?"voter":"non-voter",State:e=>e.reachable?
e.stalled?o(M,{tone:"bad",children:"stalled"}):e.drained?o(M,{tone:"warn",children:"drained"}):o(M,{tone:"good",children:"\
reachable"}):o(M,{tone:"bad",children:"unreachable"}),Applied:e=>e.reachable&&w(e.applied_index),Lag:e=>e.reachable&&w(e.
lag),Clock:e=>e.reachable&&e.clock_error&&`${O(e.clock_offset)} \xB1 ${O(e.clock_error)}`},an=({of:e})=>o(p,{children:e.
members.filter(t=>!t.reachable).map(t=>{let n=(Date.parse(e.cluster_time??"")-Date.parse(t.last_heard_at??""))/1e3;return o(
S,{tone:"warn",children:[t.last_heard_at?o(p,{children:[t.node_id," was last heard at ",o(T,{of:t.last_heard_at}),", ",O(
Math.round(n))," ago."]}):`${e.node_id} does not know when ${t.node_id} was last up.`,t.unreachable_reason&&` ${e.node_id}\
 reports: ${t.unreachable_reason}.`," ","If it is only stopped or rebooting, start it: it catches up by itself. Replace \
it only if its disk is lost. ",o(ce,{alert:"TidemarkMemberUnreachable"})]})})}),Rr=async(e,t)=>`${(await h("ClusterServi\
ce/TransferLeadership",{node_id:e},t)).leader_id} leads now.`;async function Nr(e,t){let{members:n}=await h("ClusterServ\
ice/RemoveMember",{node_id:e},t);return`${e} is removed. The members are ${n.map(s=>s.node_id).join(", ")}.`}async function $r(e,t,n){
let{streams:s}=await h("ClusterService/Drain",{node_id:e},n,t.path);return`${e} is drained, and has sent ${D(s,"stream")}\
 to other nodes. You can stop it now.`}function Mr({member:e,members:t,node:n}){let s=e.node_id,r=n?"":" This page does \
not reach it.";return o("div",{class:"row",children:[!be(e)&&o(E,{label:"Promote",title:`Promote ${s}`,effect:"It gets a\
 vote. It must have caught up.",command:()=>A("member","promote",s),run:i=>h("ClusterService/PromoteMember",{node_id:s},
i).then(()=>`${s} votes now.`)}),be(e)&&e.reachable&&!e.leader&&!e.drained&&o(E,{label:"Hand over",title:`Make ${s} the \
leader`,effect:"Writes pause for a moment.",command:()=>A("leader","transfer",s),run:i=>Rr(s,i)}),e.reachable&&!e.drained&&
o(E,{label:"Drain",title:`Prepare ${s} for a stop`,command:()=>A("member","drain",s),effect:"It gives up leadership, is \
not ready, and sends its clients away. It keeps its vote."+r,run:n&&(i=>$r(s,n,i))}),e.drained&&o(E,{label:"Resume",title:`\
Let ${s} serve again`,command:()=>A("member","resume",s),effect:"It is ready again, and takes clients."+r,run:n&&(i=>h("\
ClusterService/Drain",{node_id:s,resume:!0},i,n.path).then(()=>`${s} serves again.`))}),e.reachable&&o(E,{label:"Snapsho\
t",title:`Take a snapshot of ${s}`,effect:"It makes its state durable, and shortens its log."+r,command:()=>A("snapshot",
"--endpoints",e.client_address),run:n&&(async i=>{let{index:a}=await h("ClusterService/TakeSnapshot",{},i,n.path);return`${s}\
 has a snapshot at log index ${w(a)}.`})}),!e.reachable&&be(e)&&o(Wo,{member:e,members:t}),o(E,{final:!0,label:"Remove",
title:`Remove ${s} for good`,effect:"Its data directory can never come back.",command:()=>A("member","remove",s),run:i=>Nr(
s,i)})]})}var Er=()=>o(E,{verb:"member",title:"Add a member",effect:"It gets no vote yet. A node that is started with --\
join needs none of this.",fields:{id:{label:"Node id",required:!0},raft:{label:"Raft address",required:!0}},command:e=>A(
"member","add",e.id||"NODE-ID",e.raft||"HOST:PORT"),run:(e,t)=>h("ClusterService/AddMember",{node_id:t.id,raft_address:t.
raft},e).then(()=>`${t.id} is a member without a vote. Promote it when it has caught up.`)});function Lr({members:e,nodes:t}){
let n=e.filter((s,r)=>!t[r]).map(s=>s.node_id).join(", ");return o(E,{verb:"audit",title:"Compare all members",command:()=>A(
"audit","--state"),effect:n?`This page does not reach ${n}. Use the command, or tidemark console with all nodes.`:"Each \
member reads all its data at one log index. Clients can write meanwhile.",run:n?void 0:s=>Uo(t,s)})}function zo(){let e=te(
"member");return o(v,{of:b(t=>se(t),[],H),children:t=>{let n=V(t);if(!n)return o(S,{tone:"bad",children:["No node answer\
s: ",t[0].error,". Trying again."]});let{members:s}=n,r=c=>t.find(d=>d.status?.node_id===c.node_id),i=s.filter(be),a=i.filter(
c=>c.reachable).length-(Math.floor(i.length/2)+1);return o(p,{children:[o(S,{tone:a>0?"good":a?"bad":"warn",children:a>0?
`The cluster survives the loss of ${a} of its ${i.length} voters.`:a?"A majority of the voters is not reachable.":"The n\
ext loss of a voter stops all writes."}),o(y,{title:"Configuration",tools:o(p,{children:[o(Er,{}),o(Lr,{members:s,nodes:s.
map(r)})]}),children:[o(x,{name:"Members",rows:s,id:c=>c.node_id,columns:{...rn,Raft:c=>c.raft_address,...e&&{Actions:c=>o(
Mr,{member:c,members:s,node:r(c)})}}}),o(an,{of:n}),!e&&o("p",{class:"soft",children:"Changing members needs the verb me\
mber."})]})]})}})}function De(e){let t=Number(e.has)?Number(e.has)<Number(e.of??0)?"partly":"reached":"";return o("li",{class:t,children:[
o("h3",{children:e.name}),o("strong",{children:e.figure??w(e.has)+(e.of===void 0?"":` of ${w(e.of)}`)}),o("ul",{children:e.
children})]})}function Or({of:e}){let[t,n]=[e.message,te("audit")],s=r=>e.cursors.filter(i=>!r||BigInt(i.read_seq_id)>=BigInt(
t.seq_id)).map(i=>o("li",{children:i.reader}));return o("ol",{class:"way",children:[o(De,{name:"Log entry",has:1,figure:e.
log_index==="0"?"not known":w(e.log_index),children:o("li",{children:"committed"})}),o(De,{name:"Replicas",has:e.replicas.
filter(r=>r.has_message).length,of:e.replicas.length,children:e.replicas.map(r=>o("li",{children:[r.node_id," ",o(M,{tone:r.
has_message?"good":r.reachable?"warn":"bad",children:r.has_message?"has it":r.reachable?"behind":"unreachable"})]}))}),o(
De,{name:"Inboxes",has:e.inbox_count,children:e.inboxes.map(({inbox:r,seq_id:i,gone:a})=>o("li",{children:a?`${r}, trimm\
ed`:o(ee,{timeline:r,seq:i,children:[r," #",i]})}))}),o(De,{name:"Pushed to",has:e.pushed_to.length,figure:n?void 0:"not\
 known",children:[e.pushed_to.map(r=>o("li",{children:[r.user,"#",r.device," ",o("span",{class:"soft",children:["at ",r.
gateway]})]})),o("li",{class:"soft",children:n?"of the sessions that are open":"needs the verb audit"})]}),o(De,{name:"S\
tored by",has:e.delivered_count,of:e.cursor_count,children:s(!1)}),o(De,{name:"Read by",has:e.read_count,of:e.cursor_count,
children:s(!0)})]})}function qr({of:{timeline:e,seq_id:t}}){return o(v,{of:b(n=>h("TimelineService/Get",{timeline:e,seq_id:t},
n)),children:({message:n})=>o(p,{children:[o(Re,{of:n,shown:!0}),o("small",{children:["Digest ",o("code",{children:we(n.
digest)})]})]})})}function Ir({of:{log_index:e,message:t}}){let[n,s]=[Date.parse(t.server_time),o("code",{children:["tid\
emark.log_index=",e]})],r=N.trace_url.replaceAll("{log_index}",e).replaceAll("{from}",String(n-6e4)).replaceAll("{to}",String(
n+6e4));return o(p,{children:["If it was traced: ",r?o("a",{href:r,target:"_blank",rel:"noreferrer",children:s}):s]})}function Br({
timeline:e,seq:t,id:n}){let[[s,r],[i,a]]=[k(!1),k(0)],c=b(d=>h("TimelineService/Explain",{timeline:e,seq_id:t,message_id:n,
max_items:q,without_content:!0},d),[i]);return o(v,{of:c,children:d=>{let m=d.message,u=m.revision&&m.revision.seq_id!==
"0"?m.revision:void 0;return o(p,{children:[o(y,{title:"Its way",tools:o("button",{onClick:()=>a(i+1),children:"Ask agai\
n"}),children:[o(Or,{of:d}),d.truncated&&o(S,{children:["All are counted, but at most ",q," inboxes and readers are name\
d."]}),o("small",{class:"soft",children:"Stored and read go by the cursors of this timeline. An inbox has its own."})]}),
o(y,{title:"The message",tools:o(ve,{verb:"read",timeline:e,on:s,set:r}),children:o(ne,{of:{Timeline:o(J,{id:m.timeline}),
SeqId:m.seq_id,"Message id":m.message_id,Sender:m.sender,Type:m.type,Content:s?o(qr,{of:m}):o(Re,{of:m,shown:!1}),"Clien\
t time":m.client_time&&o(T,{of:m.client_time}),"Server time":o(T,{of:m.server_time}),"Last revision":u&&o(p,{children:[o(
ee,{timeline:m.source?.timeline??m.timeline,seq:u.seq_id}),", ",o(T,{of:u.time})]}),Trace:d.log_index!=="0"&&o(Ir,{of:d}),
Command:o("code",{children:A("explain",m.timeline,"--seq",m.seq_id)})}})})]})}})}var Vo=({params:e})=>o(p,{children:[o(j,
{fields:{timeline:{label:"Timeline",required:!0},seq:{label:"SeqId"},id:{label:"or message id"}},values:e,button:"Explai\
n",send:t=>I("message",t)}),e.timeline?o(Br,{...e},JSON.stringify(e)):o("p",{class:"soft",children:"Name a message to se\
e its way from the log to the devices."})]});var Dr=new RegExp(`^(${["insecure","disk_.*","tls_.*","auth_token_keys_broken","rpc_(messages_appended|calls_refused)_to\
tal","raft_(commit|log_append)_seconds_bucket","raft_(staleness|standstill)_seconds","raft_(is_leader|clock_agreed)","ra\
ft_(leader_changes|snapshots_installed)_total","erasure_.*","store_memory_short",St].join("|")})$`);async function Fr(e,t=[]){
let n=await se(e,Dr),s=performance.now();return[...t.filter(r=>r.millis>s-Je),{millis:s,nodes:n}]}var jr=(e,t)=>e.length?
ze(e.map(n=>Le(n,t)/n.seconds)):NaN,Hr=({nodes:e})=>Math.max(...(V(e)?.members??[]).filter(t=>t.reachable).map(t=>Number(
t.lag))),Ur=[["Appends a second",e=>jr(e,"rpc_messages_appended_total"),ye],["Commit, p99",e=>Ke(e,"raft_commit_seconds"),
O],["Fsync, p99",e=>Ke(e,"raft_log_append_seconds"),O],["Largest lag, entries",(e,t)=>Hr(t),ye]];function Gr(e){let[t,[n,
s]]=[e.points[0][0],e.points.at(-1)],r=Math.max(...e.points.map(([,c])=>c).filter(Number.isFinite)),i=Math.max(n-t,10*H),
a=e.points.map(([c,d],m)=>{let u=e.points[m-1],_=u&&Number.isFinite(u[1])&&c-u[0]<5*H,f=`${100-100*(n-c)/i} ${100-100*d/
(r||1)}`;return Number.isFinite(d)?`${_?"L":"M"}${f}h0`:""});return o("figure",{class:"tile",children:[o("figcaption",{children:e.
name}),o("strong",{children:e.format(s)}),o("svg",{viewBox:"0 0 100 100",preserveAspectRatio:"none","aria-hidden":"true",
children:o("path",{d:a.join("")})}),o("small",{class:"soft",children:Number.isFinite(r)?`peak ${e.format(r)} in ${O(Math.
ceil((n-t+1)/1e3))}`:"nothing measured yet"})]})}function Wr({history:e}){let t=e.map(({nodes:n},s)=>n.flatMap((r,i)=>ft(
e.slice(Math.max(0,s-1),s+1),i)));return o("div",{class:"tiles",children:Ur.map(([n,s,r])=>o(Gr,{name:n,format:r,points:e.
map((i,a)=>[i.millis,s(t[a],i)])}))})}function zr({alerts:e,backups:t}){return o(y,{title:"Alerts that would fire",tools:o(
"a",{href:z("runbook"),children:"All runbooks"}),children:[o("div",{"aria-live":"polite",children:o(x,{name:"Alerts",rows:e,
id:n=>n.name,empty:"None.",columns:{Severity:n=>o(M,{tone:n.severity==="critical"?"bad":"warn",children:n.severity}),Alert:n=>o(
p,{children:[o("strong",{children:n.name}),o("br",{}),n.summary]}),About:n=>n.name==="TidemarkBackupTooOld"?o(p,{children:[
"Restore point: ",t]}):n.about.join(", "),Runbook:n=>o(ce,{alert:n.name})}})}),o("small",{class:"soft",children:["Only P\
rometheus can judge ",Io.join(", "),"."]})]})}function Vr({status:e,error:t}){return e?[e.not_serving_reason,e.sparing_reason,
e.retention_held_reason,...e.warnings].filter(Boolean):[t]}var cn=(e,t)=>o(p,{children:[e,o("br",{}),o("small",{class:"s\
oft",children:t})]});function Kr({nodes:e}){let t=V(e),n=s=>r=>{let i=e.find(({status:a})=>a?.node_id===r.node_id);return i&&
s(i.status,i)};return o(y,{title:"Members",children:[o(x,{name:"Members",rows:t?.members??[],id:s=>s.node_id,empty:"Not \
known.",columns:{...rn,Log:n(s=>cn(`${w(s.first_log_index)} to ${w(s.last_log_index)}`,s.snapshot_index==="0"?"no snapsh\
ot":`snapshot at ${w(s.snapshot_index)}`)),Data:n((s,{metrics:r})=>cn(K(s.disk_used_bytes),`${K(s.disk_free_bytes)} of ${K(
Ve(r,"disk_size_bytes"))} free`)),Certificate:n((s,{metrics:r})=>{let i=Ve(r,"tls_expiry_timestamp_seconds")-Date.now()/
1e3;return Number.isNaN(i)?"none":i<0?"expired":`${O(i)} left`}),Version:s=>s.reachable&&cn(s.version,n(r=>o("span",{title:r.
started_at,children:["up ",O(Math.round((Date.parse(r.cluster_time??"")-Date.parse(r.started_at??""))/1e3))]}))(s))}}),t&&
o(an,{of:t}),e.flatMap(s=>Vr(s).map(r=>o(S,{tone:"warn",children:[s.name,": ",r]})))]})}function Ko(){let e=te("audit"),
t=b(async s=>e?Jt(s):{},[],Je).data,n=b(At,[],5*H).data?.hooks??[];return o(v,{of:b(Fr,[],H),children:s=>{let{nodes:r}=s.
at(-1),i=Yt(r,t),[a,c]=[V(r),Bo(n,s,Zt(i,r))],d=o(Qt,{of:i,nodes:r});return o(p,{children:[o(S,{tone:a?.leader_id?c.length?
"warn":"good":"bad",children:[a?a.leader_id?`${a.leader_id} leads, in term ${a.term}.`:"The cluster has no leader.":"No \
node answers.",c.length>0&&` ${D(c.length,"alert")} would fire.`]}),o(zr,{alerts:c,backups:d}),o(Wr,{history:s}),a&&a.members.
length>N.nodes.length&&o("p",{class:"soft",children:["Charts, disks and certificates are those of ",r.map(m=>m.name).join(
", ")," only, and only a leader measures commits. ",o("code",{children:"tidemark console"})," shows all nodes."]}),o(Kr,
{nodes:r}),a&&o(y,{title:"Cluster",children:o(ne,{of:{Id:o("code",{children:a.cluster_id}),Epoch:a.epoch,"Commit index":w(
a.commit_index),Clock:o(T,{of:a.cluster_time}),"Restore point":d}})})]})}})}function ln(e){let t=[e.max_age&&`older than ${O(e.max_age)}`,e.max_messages!=="0"&&`beyond the newest ${w(e.max_messages)}`,
e.max_bytes!=="0"&&`beyond ${K(e.max_bytes)}`,e.acked_by_all&&"delivered to all readers",e.acked_by.length&&`delivered t\
o ${e.acked_by.join(", ")}`].filter(Boolean).join(" and ");return[t?`Trims what is ${t}.`:"Trims nothing.",e.keep_at_least!==
"0"&&`Keeps at least ${w(e.keep_at_least)}.`,e.cursor_max_idle&&`Removes cursors that are idle for ${O(e.cursor_max_idle)}\
.`,e.compact_revisions_after&&`Compacts revisions after ${O(e.compact_revisions_after)}.`].filter(Boolean).join(" ")}async function dn(e,t){
let n=await h("TimelineService/SetPolicy",{policy:e,dry_run:!0},t);return`It would trim ${n.truncated?"at least ":""}${D(
n.messages_trimmed,"message")} in ${w(n.timelines_trimmed)} of ${D(n.timelines_seen,"timeline")}.`}var Jo={prefix:{label:"\
Prefix",hint:"conv/",required:!0},hours:{label:"Trim what is older than, in hours",hint:"720, or 30d"},messages:{label:"\
and beyond the newest so many messages"},keep:{label:"Always keep so many"}},Yo=e=>({prefix:e.prefix,max_age:e.hours?ht(
e.hours):void 0,max_messages:e.messages||void 0,keep_at_least:e.keep||void 0}),Zo=(e,...t)=>A("policy","set",e.prefix||"\
PREFIX",!!e.hours&&`--max-age=${Ye(e.hours)}`,!!e.messages&&`--max-messages=${e.messages}`,!!e.keep&&`--keep-at-least=${e.
keep}`,...t),Jr=o(p,{children:[o(E,{verb:"policy",title:"Try a policy",effect:"This changes nothing.",fields:Jo,command:e=>Zo(
e,"--dry-run"),run:async(e,t)=>dn(Yo(t),e)}),o(E,{verb:"policy",title:"Set a policy",fields:Jo,command:e=>Zo(e),effect:"\
It replaces the whole policy of the prefix. What it trims is gone for good, so try it first.",run:async(e,t)=>{let n=Yo(
t);if(!parseInt(n.max_age??"")&&!Number(t.messages))throw new Error("give an age or a number of messages");return await h(
"TimelineService/SetPolicy",{policy:n},e),"The policy is set."}})]}),Qo=()=>o(y,{title:"Retention",tools:Jr,children:[o(
"p",{class:"soft",children:"The policy with the longest prefix holds, alone. You see those that you may set."}),o(v,{of:b(
e=>h("TimelineService/ListPolicies",{},e)),children:({policies:e})=>o(x,{name:"Policies",rows:e,id:t=>t.prefix,columns:{
Prefix:({prefix:t})=>o("a",{href:z("timelines",{prefix:t}),children:t||"all timelines"}),Conditions:ln,Actions:({prefix:t})=>o(
E,{label:"Remove",title:`Remove the policy of ${t||"all timelines"}`,effect:"A policy with a shorter prefix then applies\
, and may trim more.",command:()=>A("policy","remove",t),run:n=>h("TimelineService/SetPolicy",{policy:{prefix:t}},n).then(
()=>"It is removed.")})}})})]});var mn=e=>e.server_time?We(e.server_time):0n,un=e=>`${e.timeline}\0${BigInt(e.seq_id).toString(16).padStart(16,"0")}`,Xo=(e,t)=>Number(
mn(t)-mn(e))||ut(un(t),un(e)),Yr=(e,t)=>t.score-e.score||Xo(e,t);function Zr(e){let t=new Uint8Array([...new Uint8Array(
16),...he(un(e))]),n=new DataView(t.buffer);return n.setFloat64(0,e.score),n.setBigInt64(8,mn(e)),ge(t).replaceAll("+","\
-").replaceAll("/","_").replaceAll("=","")}function es(e,t,n){if(e.length===1)return e[0];let s=e.flatMap(m=>m.hits).sort(
t?Yr:Xo),r=s.slice(0,n),i=s.length>n||e.some(m=>m.next_page_token),a=e.some(m=>m.rebuilding),[c,d]=[e.map(m=>m.total),e.
map(m=>m.indexed_prefix)];return{hits:r,rebuilding:a,next_page_token:i&&r.length?Zr(r.at(-1)):"",total:c.includes(void 0)?
void 0:String(c.reduce((m,u)=>m+BigInt(u),0n)),lag:a?void 0:`${Math.max(...e.map(m=>parseFloat(m.lag??"0")))}s`,indexed_prefix:d.
includes("")?"":d.join(" or ")}}var[ns,ts]=[N.search_urls??[],20],Qr=({found:e,shown:t})=>o(p,{children:[o(S,{tone:e.rebuilding?"warn":"",children:[e.total!==
void 0&&`${D(e.total,"hit")}. `,e.rebuilding?"The index is being built, and hits may be missing.":`The index is at most ${O(
e.lag)} behind.`,e.indexed_prefix&&` It has only timelines that begin with ${e.indexed_prefix}.`]}),o(x,{name:"Hits",rows:e.
hits,empty:"Nothing that you may read matches.",columns:{Timeline:n=>o(J,{id:n.timeline}),SeqId:n=>n.seq_id!=="0"&&o(ee,
{timeline:n.timeline,seq:n.seq_id}),Time:n=>o(T,{of:n.server_time}),Sender:n=>n.sender,Text:n=>t||n.seq_id==="0"?o("span",
{class:"payload",children:n.snippet.map(({text:s,match:r})=>r?o("mark",{children:s}):s)}):o("span",{class:"soft",children:"\
masked"})}})]});function Xr({params:e}){let[t,n]=k(!1),{token:s,buttons:r}=F(e),{query:i,prefix:a,sender:c,type:d,timelines:m,
best:u}=e,_={query:i,prefix:a,sender:c,type:d,timelines:!!m,page_size:ts,page_token:s,order:u?"SEARCH_ORDER_SCORE":"SEAR\
CH_ORDER_NEWEST"},f=b(async L=>{let C=async $=>JSON.parse(await _e($.replace(/\/$/,"")+"/tidemark.v1.SearchService/Searc\
h",_,L));return es(await Promise.all(ns.map(C)),!!u,ts)},[_]),l=(L,C)=>o(Z,{on:!!e[L],set:$=>I("search",{...e,[L]:$?"1":
""}),children:C}),g=o(p,{children:[l("best","Best first"),l("timelines","Find timelines"),o(Z,{on:t,set:n,children:"Show\
 payloads"})]});return o(y,{title:"Hits",tools:g,children:[o(v,{of:f,children:L=>o(Qr,{found:L,shown:t})}),r(f.data?.next_page_token)]})}
function os({params:e}){return ns.length?o(p,{children:[o(j,{fields:{query:{label:"Words",hint:'word "a phrase" -not'},prefix:{
label:"Prefix"},sender:{label:"Sender"},type:{label:"Type"}},values:e,button:"Search",send:t=>I("search",{...e,...t})}),
Object.keys(e).length>0&&o(Xr,{params:e})]}):o(S,{children:["No search server is known. Start one, and give its address \
with ",o("code",{children:"--search-url"}),"."]})}var ei=1e3;async function ti({id:e,from:t,before:n},s){if(n)return{before_seq_id:n};if(!t)return{newest:!0};if(/^\d+$/.test(
t))return{from_seq_id:t};let r=/^(\d{4}-\d\d-\d\d)(?:[ T](\d\d:\d\d(?::[\d.]+)?)(Z|[+-]\d\d:\d\d| UTC)?)?$/.exec(t);if(r){
let[,c,d="00:00",m="Z"]=r;return{from_time:new Date(`${c}T${d}${m.replace(" UTC","Z")}`).toISOString()}}let i={timeline:e,
message_id:t,without_content:!0},{message:a}=await h("TimelineService/Get",i,s);return{from_seq_id:a.seq_id}}async function ni(e,t,n,s){
let r=await ti(e,s);r.from_seq_id&&BigInt(r.from_seq_id)<BigInt(t.first_seq_id)&&(r.from_seq_id=t.first_seq_id);let i={timeline:t.
timeline,limit:q,max_bytes:262144,without_content:!n};return h("TimelineService/Read",{...i,...r},s)}function oi({params:e,
page:t,head:n,shown:s}){let[r,i,{id:a}]=[BigInt(t.first_seq_id),BigInt(t.last_seq_id),e],c=r>BigInt(n.first_seq_id),d=i>
0n&&i<BigInt(n.last_seq_id);return o(p,{children:[o("div",{class:"row",children:[o("button",{disabled:!e.from&&!e.before,
onClick:()=>I("timeline",{id:a}),children:"Newest"}),o("button",{disabled:!d,onClick:()=>I("timeline",{id:a,from:String(
i+1n)}),children:"Newer"}),o("button",{disabled:!c,onClick:()=>I("timeline",{id:a,before:String(r)}),children:"Older"}),
o("button",{disabled:!c,onClick:()=>I("timeline",{id:a,from:n.first_seq_id}),children:"Oldest"})]}),o(x,{name:"Messages",
rows:t.messages.toReversed(),id:m=>m.seq_id,columns:{SeqId:m=>o(ee,{timeline:n.timeline,seq:m.seq_id}),Time:m=>o(T,{of:m.
server_time}),Sender:m=>m.sender,Type:m=>m.type,Content:m=>o(Re,{of:m,shown:s})}}),!c&&BigInt(n.first_seq_id)>1n&&o(S,{children:[
"Everything before #",n.first_seq_id," is gone: it was trimmed, deleted with an earlier timeline of this name, or left o\
ut of an import. To a participant, what precedes its join is gone too. There are no other gaps in a timeline."]})]})}function si({
timeline:e}){let[t,n]=k(),{token:s,buttons:r}=F(t),i=b(a=>h("TimelineService/ListCursors",{timeline:e,read_at_least:t,page_size:q,
page_token:s},a),[t,s]);return o(y,{title:"Cursors",children:[o(j,{fields:{n:{label:"Who has read up to SeqId"}},button:"\
Ask",send:a=>n(a.n||void 0)}),o(v,{of:i,children:({cursors:a})=>o(x,{name:"Cursors",rows:a,empty:"Nobody.",columns:{Reader:c=>c.
reader,Delivered:c=>w(c.delivered_seq_id),Read:c=>w(c.read_seq_id),Updated:c=>o(T,{of:c.updated_at})}})}),r(i.data?.next_page_token)]})}
function ri({timeline:e}){let{token:t,buttons:n}=F(),s=b(r=>h("TimelineService/ListRecipients",{timeline:e,page_size:q,page_token:t},
r),[t]);return o(y,{title:"Recipients",children:[o(v,{of:s,children:r=>o(p,{children:[o("p",{children:[D(r.count,"recipi\
ent"),", in version ",r.version," of the set."]}),o("div",{class:"row",children:r.inboxes.map(i=>o(J,{id:i}))})]})}),n(s.
data?.next_page_token)]})}function ii({timeline:e}){let[t,n]=k(!1),s=b(async r=>{let{policies:i}=await h("TimelineServic\
e/ListPolicies",{},r),a=i.findLast(({prefix:c})=>e.startsWith(c)&&(c||e[0]!=="_"));return{policy:a,effect:a&&t?await dn(
{...a,prefix:e},r):""}},[t]);return o(y,{title:"Retention",children:o(v,{of:s,children:({policy:r,effect:i})=>r?o(p,{children:[
o(ne,{of:{"Policy of":r.prefix||"all timelines",Conditions:ln(r)}}),i?o(S,{children:["Of the timelines whose ids begin w\
ith ",e,": ",i]}):o("div",{children:o("button",{onClick:()=>n(!0),children:"What would it trim?"})})]}):o("p",{children:"\
No policy that you may see applies."})})})}var ai=e=>!/^(inbox\/|_)/.test(e),ss=e=>[e.first_seq_id,e.last_seq_id,e.count].
join();function rs({params:e}){let{id:t="",from:n,before:s}=e,[[r,i],[a,c]]=[k(!1),k(!1)],d=b(async(f,l)=>{let g=(await h(
"TimelineService/GetTimeline",{timeline:t,without_content:!r},f)).timeline,L=l&&ss(l.head)===ss(g);return{head:g,page:L?
l.page:await ni(e,g,r,f)}},[n,s,r],a&&!n&&!s?ei:0),m=d.data?.head;return o(p,{children:[o(y,{title:"Messages",tools:o(p,
{children:[o(Z,{on:a&&!n&&!s,set:f=>(c(f),I("timeline",{id:t})),children:"Live"}),o(ve,{verb:"read",timeline:t,on:r,set:i})]}),
children:[o(j,{fields:{from:{label:"From SeqId, time or message id",hint:"2026-12-24 18:00"}},values:{from:n},button:"Go",
send:f=>I("timeline",{id:t,...f})}),o(v,{of:d,children:f=>o(oi,{params:e,shown:r,...f})})]}),ai(t)&&o(No,{timeline:t}),o(
"div",{class:"columns",children:[m&&o(y,{title:"Head",children:o(ne,{of:{Holds:`${D(m.count,"message")}, ${K(m.bytes)}`,
SeqIds:`${w(m.first_seq_id)} to ${w(m.last_seq_id)}`,Created:o(T,{of:m.created_at}),Digest:r&&o("code",{children:we(m.digest)}),
Attributes:wt(m.attributes)&&o("span",{class:"payload",children:wt(m.attributes)})}})}),o(ii,{timeline:t}),o(si,{timeline:t}),
o(ri,{timeline:t})]})]})}var is=new Map([["id","TIMELINE_ORDER_UNSPECIFIED"],["messages","TIMELINE_ORDER_MESSAGES"],["size","TIMELINE_ORDER_BYTES"],
["activity","TIMELINE_ORDER_ACTIVITY"]]);async function as(e,t,n){try{return await h("TimelineService/ListTimelines",{...e,
without_content:!0},n)}catch(s){let r=s instanceof W&&s.transient;throw t&&r?new Error(`${s.message}. Ask again, or give\
 a longer prefix`):s}}function ci({prefix:e}){let t=b(n=>as({prefix:e,count_only:!0},!0,n));return o(v,{of:t,children:n=>o(
"span",{role:"status",children:D(n.count,"timeline")})})}function cs({params:{prefix:e,by:t="id"}}){let[[n,s],[r,i]]=[k(),
k(0)],{token:a,buttons:c}=F(e,t),d={prefix:e,order:is.get(t),page_size:q,page_token:a},m=b(f=>as(d,t!=="id",f),[d,r]),u=n&&
n.prefix===e?o(ci,{prefix:e},e):o("button",{onClick:()=>s({prefix:e}),children:"Count them"}),_=f=>f===t?i(r+1):I("timel\
ines",{prefix:e,by:f});return o(p,{children:[o(j,{fields:{prefix:{label:"Prefix",hint:"conv/"}},values:{prefix:e},button:"\
List",send:f=>I("timelines",f)}),o(y,{title:e?`Beginning with ${e}`:"All that you may see",tools:u,children:[o("div",{class:"\
row",children:[o("span",{class:"soft",children:"Sort by"}),[...is.keys()].map(f=>o(Z,{on:f===t,set:()=>_(f),children:f}))]}),
o("small",{class:"soft",children:"To count, and for each page in another order than by id, the node looks at each timeli\
ne with the prefix."}),o(v,{of:m,children:({timelines:f})=>o(x,{name:"Timelines",rows:f,columns:{Timeline:l=>o(J,{id:l.timeline}),
Messages:l=>w(l.count),Size:l=>K(l.bytes),"Last SeqId":l=>w(l.last_seq_id),"Last entry":l=>o(T,{of:l.last_server_time})}})}),
c(m.data?.next_page_token)]})]})}function pn(e){ae.set(e),location.reload()}function ls({problem:e}){let[t,n]=k(e??(ae.get()&&"the cluster refuses this k\
ey or token")),s=(r="")=>/^[!-~]+$/.test(r)?pn(r):n("that is no key or token");return o("main",{class:"narrow",children:[
o("h1",{children:"Tidemark"}),o(y,{title:"Sign in",children:[t&&o(S,{tone:"bad",children:["Not signed in: ",t,"."]}),o(j,
{fields:{token:{label:"API key or token",type:"password",required:!0}},button:"Sign in",send:r=>s(r.token?.trim())}),N.oidc_issuer&&
o("button",{onClick:()=>to().catch(r=>n(r.message)),children:["Sign in at ",new URL(N.oidc_issuer).host]}),o("p",{class:"\
soft",children:"You can do here what your grants allow. This tab keeps the key until you close it."})]})]})}var ds=new Map([["overview",["Overview",Ko]],["members",["Members",zo]],["timelines",["Timelines",cs]],["timeline",["Tim\
eline",rs,"timelines"]],["conversations",["Conversations",$o]],["message",["Message",Vo]],["search",["Search",os]],["dev\
ices",["Devices",Lo]],["hooks",["Hooks",Ho]],["changes",["Changes",Mo]],["policies",["Policies",Qo]],["access",["Keys an\
d grants",yo]],["trail",["Audit trail",So]],["backups",["Backups",To]],["runbook",["Runbooks",io,"overview"]]]);function li({
caller:e}){let{page:t,params:n}=zn(),[s,r]=k(),[i,a,c=t]=ds.get(t)??["No such page",()=>null],d=t==="timeline"?`${i} ${n.
id??""}`:i,m=fe(null);return X(()=>{document.title=`${d} \xB7 Tidemark`,m.current.focus()},[d]),o(oe.Provider,{value:{caller:e,
ask:r},children:[o("div",{class:"shell",children:[o("header",{children:[o("button",{class:"skip",onClick:()=>m.current.focus(),
children:"Skip to the content"}),o("div",{class:"brand",children:[o("img",{src:"icon.svg",alt:"",width:"24",height:"24"}),
"Tidemark"]}),o("nav",{"aria-label":"Pages",children:[...ds].map(([u,[_,,f]])=>!f&&o("a",{href:z(u),"aria-current":u===c?
"page":void 0,children:_}))}),o("div",{class:"caller row",children:[o("span",{class:"soft",children:e.method==="anonymou\
s"?"Nobody has to sign in":`${e.principal}, by ${e.method}`}),ae.get()&&o("button",{onClick:()=>pn(""),children:"Sign ou\
t"})]})]}),o("main",{children:[o("h1",{ref:m,tabIndex:-1,children:d}),o(ao,{quiet:c==="overview"||c==="members"}),o(a,{params:n},
d)]})]}),s&&o(Vn,{action:s,closed:()=>r(void 0)})]})}function di({problem:e}){let[t,n]=k(!!e);X(()=>addEventListener("re\
fused",()=>n(!0)),[]);let s=b(r=>h("AccessService/WhoAmI",{},r));return t?o(ls,{problem:e}):s.data?o(li,{caller:s.data}):
o("main",{class:"narrow",children:[o("h1",{children:"Tidemark"}),o(v,{of:s,children:()=>null})]})}var mi=await no().then(
()=>{},e=>e.message);Nn(o(di,{problem:mi}),document.getElementById("app"));
